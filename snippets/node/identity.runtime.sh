{!# Basic requirements of a run: a responsive /etc/pve, a plausible clock, free space and a single network manager. #!}
# need_pve_answers: ends the run if /etc/pve does not respond, for example because pmxcfs hangs.
need_pve_answers() {
    if pve_answers 2; then return 0; fi
    announce_progress {{ m("text.waits", what="/etc/pve answers", seconds="10") }}
    if pve_answers 10; then return 0; fi
    is_pve_hanging=yes
    stop {{ m("need.pve_hangs") }} {{ m("need.pve_hangs_do") }}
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
    need {{ check("need.clock") }} {{ m("need.clock_do", log=v("/var/log/pvegen/$cluster.log")) }} \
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
    need {{ check("need.space", megabytes="32") }} {{ m("need.space_do", directory=v("${full% }")) }} \
        test -z "$full"
}

{!# look_at_unit sets $unit_load, $unit_active and $unit_file to systemd's LoadState, ActiveState and UnitFileState. #!}
# need_no_rival UNIT...: requires that no other network manager is running or enabled.
need_no_rival() {
    rivals=''
    for rival in "$@"; do
        look_at_unit "$rival"
        case $unit_active-$unit_file in active-* | *-enabled) rivals="$rivals $rival" ;; esac
    done
    need {{ check("need.no_rival", units=v("${rivals:- -}")) }} {{ m("need.no_rival_do", units=v("$rivals")) }} \
        test -z "$rivals"
}
