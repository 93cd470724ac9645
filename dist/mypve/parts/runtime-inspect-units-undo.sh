# --- Undoing [[service]]. An entry is "UNIT FILE ACTIVE": the unit's state before our first change.
# FILE is a state such as enabled, disabled or masked, and ACTIVE is active or inactive. require_unit_state reads the
# present ones into $unit_file and $unit_active. The own part lists the units that are described as running in
# $running_services, and those of them without a described unit file in $services_without_file.

# undo_units [KEPT-UNITS...]: returns the other units that we have changed to their earlier state.
undo_units() {
    undo_entries undo_unit "$@"
}

# undo_unit UNIT 'FILE ACTIVE': returns the unit to this state, unless the node has come to need it.
undo_unit() {
    # The removal of its file undoes a unit too, and check must list that once.
    if [ "$call" = check ]; then
        if is_word "$1" "${undone_units:-}"; then return 0; fi
        undone_units="${undone_units:-} $1"
    fi

    earlier_file_state=${2% *} earlier_activity=${2#* }
    require_unit_state "$1"
    case $earlier_file_state/$unit_file in
        masked/masked) undo_verbs='' ;;
        masked/*) undo_verbs=' disable mask' ;;
        enabled/masked) undo_verbs=' unmask enable' ;;
        disabled/masked) undo_verbs=' unmask disable' ;;
        */masked) undo_verbs=' unmask' ;;
        enabled/disabled) undo_verbs=' enable' ;;
        disabled/enabled) undo_verbs=' disable' ;;
        *) undo_verbs='' ;;
    esac
    case $earlier_activity/$unit_active in
        active/inactive | active/failed) if [ "$unit_load" != not-found ]; then undo_verbs="$undo_verbs start"; fi ;;
        # An enabled unit was meant to run, even if it had failed.
        inactive/activ*) if [ "$earlier_file_state" != enabled ]; then undo_verbs=" stop$undo_verbs"; fi ;;
    esac
    if [ -z "$undo_verbs" ]; then return 0; fi
    case $undo_verbs in *stop* | *disable*) needed_unit=$(find_needed_unit "$1") ;; *) needed_unit='' ;; esac
    if [ -n "$needed_unit" ]; then
        point ok "$1" "SKIP no longer described, but left as it is for $needed_unit"
        return 0
    fi
    # shellcheck disable=SC2086 # split into words
    differs --fault "service.not_undone|unit=$1" "$1 is no longer described, but has not returned to its earlier state" \
        "$1" "${undo_verbs# }: no longer described" '' restore_unit "$1" $undo_verbs
}

# undo_units_of_file PATH: undoes the units that a unit file defines, before it is removed. Without the file, systemd
# can neither disable them nor run their stop commands. A unit that is described as running has another file.
undo_units_of_file() {
    case $1 in */systemd/system/*) ;; *) return 0 ;; esac
    # A package's file of that name remains.
    if [ -e "/lib/systemd/system/${1##*/}" ] && [ -e "/etc/systemd/system/${1##*/}" ]; then return 0; fi
    unit_entries=$(step=units && list_gone_entries) || stop_for_records
    for unit_entry in $(printf '%s\n' "$unit_entries" | tr ' ' /); do # one word for each entry
        defined_unit=${unit_entry%%/*}
        if ! is_file_of_unit "$1" "$defined_unit"; then continue; fi
        if [ "$call" != rollback ] && is_word "$defined_unit" "${running_services:-}"; then continue; fi
        undo_unit "$defined_unit" "$(printf '%s' "${unit_entry#*/}" | tr / ' ')"
    done
}

# is_unit_gone UNIT: returns whether the unit has stopped and no link enables it, or check has listed its undo.
is_unit_gone() {
    if is_word "$1" "${undone_units:-}" || is_word "${1%.service}" "${undone_units:-}"; then return 0; fi
    require_unit_state "$1"
    is_word "$unit_active" 'inactive failed' || return 1
    for unit_link in /etc/systemd/system/*/"$1"; do
        if [ -L "$unit_link" ]; then return 1; fi
    done
}

# is_file_of_unit PATH UNIT: returns whether PATH has the name of the unit's file, or of its template.
is_file_of_unit() {
    case $1 in */systemd/system/"$2" | */systemd/system/"$2.service") return 0 ;; esac
    case $2 in
        *@*.*) template_type=${2##*.} ;;
        *@*) template_type=service ;;
        *) return 1 ;;
    esac
    unit_template=/systemd/system/${2%%@*}@
    case $1 in *"$unit_template.$template_type" | *"$unit_template.service") ;; *) return 1 ;; esac
}

# need_unused_unit_file PATH: requires that removing PATH leaves a unit file for each service that is described as
# running.
need_unused_unit_file() {
    for running_unit in ${services_without_file:-}; do
        if ! is_file_of_unit "$1" "$running_unit" || has_other_unit_file "$1" "$running_unit"; then continue; fi
        need_failed --fault "service.file_deleted|path=$1|unit=$running_unit" "$1 is no longer described, but is the unit file of $running_unit, which is described as running" 'Delete the [[service]] entry too, or describe the file again. If a package is to supply the unit, install that first.'
    done
}

# has_other_unit_file PATH UNIT: returns whether a file other than PATH defines the unit (systemd.unit(5)).
has_other_unit_file() {
    if [ -f "/etc/init.d/$2" ]; then return 0; fi
    other_files=$(find /etc/systemd/system/ /run/systemd/system/ /usr/local/lib/systemd/system/ \
        /usr/lib/systemd/system/ /lib/systemd/system/ -maxdepth 1 -type f -name "${2%%[@\\]*}*" 2>/dev/null)
    for other_file in $other_files; do
        if is_file_of_unit "$other_file" "$2" && [ "$(readlink -f "$other_file")" != "$(readlink -f "$1")" ]; then
            return 0
        fi
    done
    return 1
}

# find_needed_unit UNIT...: prints a unit that the node needs, among these and the ones that would stop with them, or
# that they activate (systemd.unit(5), "Mapping of unit properties to their inverses"). It must run in a subshell.
find_needed_unit() {
    visited_units=''
    while [ "$#" -gt 0 ]; do
        for dependent in "$@"; do
            if is_needed_unit "${dependent%.service}"; then printf '%s\n' "$dependent" && return 0; fi
        done
        visited_units="$visited_units $*"
        dependents=$(list_related_units Names,RequiredBy,RequisiteOf,BoundBy,ConsistsOf,PropagatesStopTo,Triggers "$@")
        set --
        for dependent in $dependents; do
            if ! is_word "$dependent" "$visited_units $*"; then set -- "$@" "$dependent"; fi
        done
    done
}

# list_related_units PROPERTIES UNIT...: prints the unit names in these properties. systemctl quotes a name that has a
# backslash.
list_related_units() {
    related_by=$1
    shift
    run_query systemctl show -p "$related_by" -- "$@" | sed 's/^[^=]*=//; s/"//g; s/\\\\/\\/g'
}

# is_needed_unit UNIT: returns whether Proxmox VE or the access to the node depends on the unit.
is_needed_unit() {
    case $1 in
        ssh | sshd | ssh.socket | sshd.socket | networking | ifupdown2.networking | ifupdown2-pre | network) ;;
        openvswitch | openvswitch-switch | network.target | network-online.target | pvenetcommit) ;;
        pve-sdn-commit | sysinit.target | basic.target | local-fs.target | multi-user.target) ;;
        graphical.target | default.target | dbus | dbus.socket | dbus-broker | systemd-journald) ;;
        systemd-udevd | systemd-udev-trigger | systemd-remount-fs | systemd-modules-load) ;;
        systemd-sysctl | systemd-tmpfiles-setup | systemd-user-sessions | corosync | corosync-qdevice) ;;
        pve-cluster | etc-pve.mount | watchdog-mux | pve-ha-crm | pve-ha-lrm | chrony | chronyd | ntp | ntpd) ;;
        ntpsec | openntpd | systemd-timesyncd | pvedaemon | pveproxy | pvestatd | rrdcached | pvescheduler) ;;
        cron | crond | pve-notify-worker | pvesr.timer | spiceproxy | pve-firewall | pve-firewall-commit) ;;
        pvefw-logger | pve-daily-update | pve-daily-update.timer | pve-guests | pve-manager) ;;
        pve-container@* | qmeventd | pve-query-machine-capabilities | pve-lxc-syscalld | lxc | lxcfs) ;;
        lxc-monitord | dnsmasq@* | pve-storage.target | mnt-pve-*.mount | zfs.target | zfs-import*) ;;
        zfs-mount | ceph.target | ceph-mon* | ceph-mgr* | ceph-osd* | ceph-mds* | ceph-volume@*) ;;
        var-lib-ceph-*.mount) ;;
        NetworkManager | systemd-networkd | connman | dhcpcd) systemctl is-active --quiet "$1" ;;
        proxmox-firewall) is_nftables_firewall_used ;;
        *) return 1 ;;
    esac
}

# is_nftables_firewall_used: returns whether the firewall is enabled, and this node has the option nftables.
# pve-firewall then loads no rules (update in PVE::Firewall).
is_nftables_firewall_used() {
    query_file /etc/pve/firewall/cluster.fw | grep -q -i -e '^[[:blank:]]*enable: *[1-9]' &&
        query_file "/etc/pve/nodes/$node/host.fw" | grep -q -i -e '^[[:blank:]]*nftables: *1'
}

# describe_restore_unit UNIT VERB...: describes the systemctl commands, for a plan.
describe_restore_unit() {
    describe_set_unit "$@"
}

