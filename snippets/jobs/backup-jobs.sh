# ---------------------------------------------------------------------------
# The state of the described backup jobs.
# CHAPTER backup-jobs {{ digest }}

# note_unused_mailto ID: adds a note if the backup job ignores its mailto. The cause is a notification mode that the
# description does not specify (send_notification in PVE::VZDump).
note_unused_mailto() {
    if [ "$phase" != want ] || ! in_its_cluster '' || ! value_of "job/$1" notification-mode; then return 0; fi
    if [ "$value" = notification-system ]; then note "also: "{{ m("backup.mailto_unused", id=v("$1")) }}; fi
}

# note_disabled_job ID: warns in check and verify if the backup job of the previous line is disabled. That is no
# failure, because the description does not specify "enabled".
note_disabled_job() {
    if [ "$phase" != want ] || [ "$call" = apply ] || ! in_its_cluster ''; then return 0; fi
    if ! value_of "$thing" enabled; then return 0; fi
    case $value in 0 | no | off | false) note_warning {{ m("backup.disabled", id=v("$1")) }} ;; esac
}
