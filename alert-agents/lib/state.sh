# shellcheck shell=sh
# service_state SERVICE [PROMOTABLE]: maps the alert's event to a VRRP state and prints it: MASTER (started or
# promoted), BACKUP (stopped or demoted) or FAULT (an operation failed). Prints nothing for other events. If PROMOTABLE
# is `yes`, a start counts as BACKUP.
service_state() {
  [ "${CRM_alert_kind:-}" = resource ] && [ "${CRM_alert_rsc:-}" = "$1" ] || return 0
  # The node keeps its role, and a script for FAULT may stop the service.
  case ${CRM_alert_task:-} in address-probe | backends) return 0 ;; esac
  [ "${CRM_alert_rc:-0}" = "${CRM_alert_target_rc:-0}" ] || { echo FAULT; return; }
  case ${CRM_alert_task:-}:${2:-no} in
    promote:* | start:no | migrate_from:no) echo MASTER ;;
    demote:* | stop:* | start:yes) echo BACKUP ;;
  esac
}
