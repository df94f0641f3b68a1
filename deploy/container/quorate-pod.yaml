# One Quorate node as a static pod: copy this file to /etc/kubernetes/manifests. It needs no API server, so it can hold
# that server's address. Build the image with `npm run image`, and see README.md.
apiVersion: v1
kind: Pod
metadata:
  name: quorate
  namespace: kube-system
spec:
  hostNetwork: true
  priorityClassName: system-node-critical
  # A stop first moves the address, and lets its connections finish.
  terminationGracePeriodSeconds: 60
  containers:
    - name: quorate
      image: localhost/quorate:latest
      imagePullPolicy: IfNotPresent
      # Without a request, the pod gets the smallest share of a busy host. A CPU limit would delay heartbeats.
      resources:
        requests: { cpu: 100m, memory: 192Mi }
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
          # The last two keep heartbeats on time when the host is short of CPU time or memory.
          add: [NET_ADMIN, NET_RAW, NET_BIND_SERVICE, SETUID, SETGID, KILL, SYS_NICE, IPC_LOCK]
      volumeMounts:
        - { name: config, mountPath: /etc/quorate }
        - { name: state, mountPath: /var/lib/quorate }
        - { name: kubernetes-ca, mountPath: /etc/kubernetes/pki/ca.crt, readOnly: true }
        - { name: run, mountPath: /run }
        - { name: tmp, mountPath: /tmp }
  volumes:
    - { name: config, hostPath: { path: /etc/quorate, type: Directory } }
    - { name: state, hostPath: { path: /var/lib/quorate, type: DirectoryOrCreate } }
    # For the check of the API server. Do not mount the whole directory, which has the private keys.
    - { name: kubernetes-ca, hostPath: { path: /etc/kubernetes/pki/ca.crt, type: File } }
    - { name: run, emptyDir: { medium: Memory } }
    - { name: tmp, emptyDir: {} }
