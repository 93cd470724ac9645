# ---------------------------------------------------------------------------
# CHAPTER shared-print_quorum_fix 84afe6472c09122736368225501a4b00c5a72df0479bb29f0e8ccb34d4352eae

# print_quorum_fix CONFLICTS: prints the commands that correct those options in the whole cluster. Each is short, so
# that no terminal wraps it.
print_quorum_fix() {
    echo 'cp /etc/pve/corosync.conf /root/corosync.new'
    print_quorum_option_edits "$1" /root/corosync.new
    printf '%s\n' "perl -pi -e 's/config_version: *\\K\\d+/\$&+1/e' /root/corosync.new"
    echo 'cp /root/corosync.new /etc/pve/corosync.conf.new'
    echo 'mv /etc/pve/corosync.conf.new /etc/pve/corosync.conf'
    # corosync reads these options only when it starts.
    case $1 in
        *': last_man_standing: '* | *': auto_tie_breaker: '* | *': allow_downscale: '*)
            echo 'Then, on one online member at a time: systemctl restart corosync'
            ;;
        *) ;;
    esac
}

