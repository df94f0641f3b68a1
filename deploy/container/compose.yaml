# One Quorate node. Build the image with `npm run image`, and see README.md.
services:
  quorate:
    image: localhost/quorate:latest
    container_name: quorate
    network_mode: host
    cap_drop: [ALL]
    # The last two keep heartbeats on time when the host is short of CPU time or memory.
    cap_add: [NET_ADMIN, NET_RAW, NET_BIND_SERVICE, SETUID, SETGID, KILL, SYS_NICE, IPC_LOCK]
    security_opt: ["no-new-privileges"]
    read_only: true
    tmpfs: [/run, /tmp]
    volumes:
      - /etc/quorate:/etc/quorate
      - /var/lib/quorate:/var/lib/quorate
    restart: unless-stopped
    # A stop first moves the address, and lets its connections finish.
    stop_grace_period: 60s
