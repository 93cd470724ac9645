# ---------------------------------------------------------------------------
# Described sysctl settings.
# CHAPTER sysctl {{ digest }}
{!# Our file is zz-pvegen.conf. etcnet is the network manager of ALT Linux. $sysctl_found is the running value of
    the current key, or "-" if it cannot be read. record_entry and want_entry keep a key's earlier value for its
    undo. #!}

# begin_sysctl_step [etcnet]: reads the node's other sysctl files, to find conflicts. Sets $other_sysctls.
begin_sysctl_step() {
    if [ "$phase" != want ]; then return 0; fi
    other_sysctls=$(list_sysctl_files "${1:-}" | read_sysctl_files)
}

# list_sysctl_files [etcnet]: prints "later FILE" for each file that a boot applies after ours, and "other FILE" for the
# rest. systemd-sysctl sorts them by name, and a file hides those of the same name in later directories (sysctl.d(5)).
# etcnet applies its own files when the network starts (network.init, ifup-common).
list_sysctl_files() {
    # Each line starts with "NAME/" while it is sorted.
    find /etc/sysctl.d/ /run/sysctl.d/ /usr/local/lib/sysctl.d/ /usr/lib/sysctl.d/ /lib/sysctl.d/ -maxdepth 1 \
        -name '*.conf' 2>/dev/null | awk -F / '!seen[$NF]++ && $NF != "zz-pvegen.conf" {
            print $NF "/" ($NF > "zz-pvegen.conf" ? "later " : "other ") $0 }' | sort -t / -k 1,1 | cut -d / -f 2-
    echo other /etc/sysctl.conf
    if [ -n "$1" ]; then printf 'later %s\n' /etc/net/sysctl.conf /etc/net/ifaces/*/sysctl.conf; fi
}

# read_sysctl_files <LIST: prints later|other, the file, the key and the value of each setting, separated by tabs.
read_sysctl_files() {
    awk '{
        file = substr($0, 7)
        while ((getline line <file) > 0) {
            gsub(/[ \t\r]+/, " ", line)
            if (!match(line, /^ ?-?[a-z][^ =]* ?=/)) continue
            key = substr(line, 1, RLENGTH)
            value = substr(line, RLENGTH + 1)
            gsub(/^ ?-?| ?=$/, "", key)
            gsub(/^ | $/, "", value)
            gsub(/\//, ".", key)
            print $1 "\t" file "\t" key "\t" value
        }
        close(file)
    }'
}

# list_conflicting_files later|other KEY VALUE: prints the files of that kind which set another value. A later file does
# not count if yet another one sets VALUE again.
list_conflicting_files() {
    printf '%s\n' "$other_sysctls" | value=$3 awk -F '\t' -v kind="$1" -v key="$(printf '%s' "$2" | tr / .)" '
        { file_kind = $1; file = $2; file_key = $3; file_value = $4 }
        file_kind != kind || file_key != key { next }
        file_value "" != ENVIRON["value"] "" { if (!index(files " ", " " file " ")) files = files " " file; next }
        kind == "later" { files = "" }
        END { print substr(files, 2) }'
}

# want_sysctl KEY VALUE [interface|firewall]: ensures that the running kernel has this value, and tests that nothing
# overrides it. "interface" marks the key of a described interface, and "firewall" one that pve-firewall sets otherwise.
want_sysctl() {
    sysctl_key=$1 sysctl_value=$2 sysctl_kind=${3:-}
    sysctl_found=$(read_sysctl "$sysctl_key") || sysctl_found=-
    if [ "$phase" = need ]; then
        need_sysctl_key "$sysctl_key" "$sysctl_kind"
        if [ "$sysctl_found" != "$sysctl_value" ]; then need_ipv6_unused "$sysctl_key" "$sysctl_value"; fi
        return 0
    fi
    if [ "$sysctl_found" != "$sysctl_value" ]; then
        if is_changing && [ "$sysctl_found" != - ]; then record_entry "$sysctl_key" "$sysctl_found"; fi
        has_changed_sysctls=yes
        report_sysctl_change "$sysctl_key" "$sysctl_value"
    else
        want_entry "$sysctl_key = $sysctl_value" "$sysctl_key" "$sysctl_value"
        if may_be_reset "$sysctl_key"; then conditionally report_sysctl_change "$sysctl_key" "$sysctl_value"; fi
    fi
    sysctl_files=$(list_conflicting_files later "$sysctl_key" "$sysctl_value")
    if [ "$sysctl_kind" = firewall ] && is_iptables_firewall_enabled; then sysctl_files=/etc/pve/firewall/cluster.fw; fi
    if [ -n "$sysctl_files" ]; then
        actual=''
        leave_to_people {{ fault("sysctl.overridden", key=v("$sysctl_key"), path=v("$sysctl_files")) }} "$sysctl_key" \
            {{ m("sysctl.overridden_todo") }} {{ m("sysctl.overridden_do") }} false
    fi
}

# prepare_sysctl_reset KEY VALUE OTHER-KEY...: records the other keys if KEY is about to change, because the kernel then
# overwrites them.
prepare_sysctl_reset() {
    if ! is_changing || [ "$(read_sysctl "$1")" = "$2" ]; then return 0; fi
    shift 2
    for reset_key in "$@"; do
        if reset_value=$(read_sysctl "$reset_key"); then record_entry "$reset_key" "$reset_value"; fi
    done
}

# report_sysctl_change KEY VALUE: handles a running value that differs. That value is not given as a "-" line, which a
# plan would compare. Files that a boot applies earlier are named too, because "sysctl -p" applies them at any time.
report_sysctl_change() {
    sysctl_change=$(format_sysctl_change "$sysctl_found" '')$2
    earlier_files=$(list_conflicting_files other "$1" "$2")
    if [ -n "$earlier_files" ]; then
        sysctl_change=$sysctl_change$line_break{{ m("sysctl.also_in", path=v("$earlier_files")) }}
    fi
    differs {{ fault("sysctl.differs", key=v("$1"), value=v("$2")) }} "$1" {{ m("sysctl.set", value=v("$2")) }} "$sysctl_change" \
        set_sysctl "$1" "$2"
}

# need_sysctl_key KEY [interface]: requires a key that can be read and written, unless this run may yet create it.
need_sysctl_key() {
    sysctl_path=$(get_sysctl_path "$1")
    if [ ! -e "$sysctl_path" ]; then
        if [ -n "${has_unloaded_modules:-}" ]; then return 0; fi
        if [ "$2" = interface ] && [ ! -e "${sysctl_path%/*}" ]; then return 0; fi
        need_failed {{ fault("sysctl.no_key", key=v("$1")) }} {{ m("sysctl.no_key_do") }}
    elif [ -z "$(find "$sysctl_path" -prune -type f -perm -600)" ]; then
        need_failed {{ fault("sysctl.no_setting", key=v("$1")) }} {{ m("sysctl.no_setting_do") }}
    fi
}

# need_ipv6_unused KEY VALUE: if the setting turns IPv6 off, requires that neither this login nor corosync uses an
# address that it removes.
need_ipv6_unused() {
    case $1=$2 in *=0) return 0 ;; net.ipv6.conf.*.disable_ipv6=*) ;; *) return 0 ;; esac
    ipv6_connections=" $(print_login_connection) $(print_corosync_links <"$(existing /etc/corosync/corosync.conf)") "
    ipv6_interface=${1#net.ipv6.conf.}
    ipv6_used=$(ip -o -6 address show | used=$ipv6_connections awk -v name="${ipv6_interface%.*}" '
        BEGIN { gsub(/\//, ".", name); used = ENVIRON["used"]; gsub(/[\n%]/, " ", used) }
        { nic = $2; address = $4; sub(/\/.*/, "", address) }
        (name == "all" || name == "default" || name == nic) && index(used, " " address " ") { print address; exit }')
    if [ -n "$ipv6_used" ]; then
        need_failed {{ fault("sysctl.ipv6_used", key=v("$1"), address=v("$ipv6_used")) }} {{ m("sysctl.ipv6_used_do") }}
    fi
}

# is_iptables_firewall_enabled: returns whether pve-firewall applies its rules (is_enabled_and_not_nftables in
# PVE::Firewall).
is_iptables_firewall_enabled() {
    grep -q -s -i -E -e '^enable: *[1-9]' /etc/pve/firewall/cluster.fw &&
        ! grep -q -s -i -E -e '^nftables: *1' /etc/pve/local/host.fw
}
