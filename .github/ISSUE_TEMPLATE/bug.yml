name: Bug report
description: Quorate did something wrong, or failed to do something.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Do not describe a vulnerability here. Follow "Reporting a vulnerability" in SECURITY.md instead.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the commands that you ran, their output, and the time of the problem.
    validations:
      required: true
  - type: textarea
    id: report
    attributes:
      label: Cluster report
      description: |
        Run `crm report` as root on an affected node, and attach the archive. It covers the last 12 hours; `crm report --from 3d`
        covers more. If the nodes lost contact with each other, attach a report from each side.

        Read the report before you attach it. Parameter values are masked, but host names and addresses are not, and logs can
        contain a password that the cluster does not know about. If you cannot share it, say so.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `dpkg-query -W quorate` or `rpm -q quorate`, or the commit of your checkout.
    validations:
      required: true
  - type: textarea
    id: environment
    attributes:
      label: Environment
      description: The distribution, the kind of machines (physical, virtual or cloud), and the output of `crm cluster health`.
