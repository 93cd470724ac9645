# need_pve_answers: ends the run if /etc/pve does not respond, for example because pmxcfs hangs.
need_pve_answers() {
    if pve_answers 2; then return 0; fi
    announce_progress 'waiting up to 10 s: /etc/pve answers'
    if pve_answers 10; then return 0; fi
    is_pve_hanging=yes
    stop '/etc/pve does not respond: pmxcfs hangs' 'Running guests are not affected. Restart pmxcfs: systemctl restart pve-cluster. If that also hangs, see: journalctl -b -u pve-cluster -u corosync'
}

# pve_answers SECONDS: returns whether /etc/pve responds within SECONDS. A process that is blocked on a dead file system
# may be unkillable. So a separate process, without our lock and log, accesses it, and timeout kills the parent that
# waits for it.
pve_answers() {
    timeout "$1" sh -c 'exec 8>&- 9>&-; [ -e /etc/pve/.version ] >/dev/null 2>&1 & wait'
}

# need_clock SECONDS: requires a plausible system time. It must be after SECONDS, the release date of this Proxmox VE
# version, and at most a day before the last run.
need_clock() {
    if [ "$phase" != need ]; then return 0; fi
    earliest=$1
    last_run=$(stat -c %Y "/var/log/pvegen/$cluster.log" 2>/dev/null)
    if [ "$((${last_run:-0} - 86400))" -gt "$earliest" ]; then earliest=$((last_run - 86400)); fi
    need --fault 'need.clock' 'the system clock is set to a date in the past' \
        'the clock shows a plausible date' "The date is earlier than the release of this Proxmox VE version, or than the last run of this script. Set the system and hardware clocks: timedatectl set-ntp no; timedatectl set-time \"YYYY-MM-DD hh:mm:ss UTC\"; timedatectl set-ntp yes. If the clock is correct now and was wrong during the last run: touch /var/log/pvegen/$cluster.log" \
        test "$(date +%s)" -ge "$earliest" 2>/dev/null
}

# need_space DIRECTORY...: requires enough free space for a run. Including the backups of a join and the services' own
# files, a run writes about 20 MB.
need_space() {
    # After a disk error, the kernel remounts the file system read-only.
    full=$(find "$@" /run -prune ! -writable -printf '%p ' 2>&1)
    # "DEVICE SIZE USED FREE 7% /": the device name may contain spaces.
    full=$full$(df -P -k "$@" /run | awk '
        NF > 5 && $(NF - 2) ~ /^[0-9]+$/ && $(NF - 2) < ($NF == "/run" ? 1 : 32) * 1024 { print $NF; exit }
    ')
    need --fault 'need.space|megabytes=32' 'a file system is read-only or has less than 32 MB free' \
        'the file systems are writable and have at least 32 MB free' "Full or read-only: ${full% }. To see what uses the space: du -xm ${full% } | sort -n | tail. If it is read-only, look for a disk error and fix that first: dmesg | tail; findmnt. To make it writable again: mount -o remount,rw MOUNTPOINT" \
        test -z "$full"
}

# need_no_rival UNIT...: requires that no other network manager is running or enabled.
need_no_rival() {
    rivals=''
    for rival in "$@"; do
        look_at_unit "$rival"
        case $unit_active-$unit_file in active-* | *-enabled) rivals="$rivals $rival" ;; esac
    done
    need --fault "need.no_rival|units=${rivals:- -}" "another network manager is active:${rivals:- -}" \
        "no other network manager is active; found:${rivals:- -}" "Two network managers would undo each other's changes. First put the node's current address and gateway in /etc/network/interfaces (with etcnet: /etc/net/ifaces). Then, on the console: systemctl mask$rivals; reboot" \
        test -z "$rivals"
}

