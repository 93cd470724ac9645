# --- Reading the firewall's files, and merging the described lines into them
# A FILE is "cluster" or "node/NAME". In the input of the merge, a line with "@" is a directive, ">" marks a present
# line, "?" a line of a file that is not merged, and all others are described lines (firewall/model.awk). The output has
# records "KIND VALUE", such as "text FILE LINE" for the new content and "change FILE LINE" for a difference.
{!# $firewall_lines has the described lines. $is_removing is 1 if the merge also removes undescribed objects. The
    "described record" is the cluster's list of the objects that earlier scripts have described, which shows what has
    since been deleted from the description. #!}

# shellcheck disable=SC2016 # awk text
awk_firewall_model={{ awk("firewall/model", "firewall/chains", "firewall/services", "firewall/overlap") }}
# shellcheck disable=SC2016 # awk text
awk_firewall_merge={{ awk("firewall/merge", "firewall/groups", "firewall/removal", "firewall/options", "firewall/record", "firewall/effects") }}

# read_firewall_state: sets $enabled to the cluster's option "enable", or to nothing if the option is unset.
read_firewall_state() {
    enabled=$(get_firewall_option cluster enable)
}

# get_firewall_option FILE OPTION: prints the present value of an option, in capitals.
get_firewall_option() {
    print_section "$(get_firewall_path "$1")" '[OPTIONS]' |
        awk -v option="$2" 'sub("^" option ": *", "") { value = toupper($0) } END { if (value != "") print value }'
}

# get_firewall_path cluster|node/NAME|guest/VMID: prints the path of that file, relative to /etc/pve.
get_firewall_path() {
    case $1 in
        node/*) echo "nodes/${1#node/}/host.fw" ;;
        *) echo "firewall/${1#guest/}.fw" ;;
    esac
}

# merge_firewall: sets $firewall_records to the output of firewall/merge.awk, and $firewall_checksum to that of
# the files that it has read.
merge_firewall() {
    firewall_checksum=$(print_firewall_checksum)
    vital_ports="22 8006 $(print_login_connection | cut -d ' ' -f 4)"
    if [ -s /etc/pve/ceph.conf ]; then vital_ports="$vital_ports 3300 6789 6800"; fi
    # The lines of an unread file would be missing from its new text.
    firewall_input=$(print_firewall_input) || stop {{ m("firewall.unreadable") }}
    read_detected_network
    firewall_records=$(printf '%s\n' "$firewall_input" |
        awk -v IsRemoving="$is_removing" -v VitalPorts="$vital_ports" -v LocalNetwork="$detected_network" \
            "$awk_addresses$awk_firewall_model$awk_checksum$awk_firewall_merge") ||
        stop {{ m("firewall.unreadable") }}
}

# is_merged_firewall_enabled: returns whether the firewall is enabled after this run. $new_enable is the option "enable"
# if the run changes it, and $enabled is its present value.
is_merged_firewall_enabled() {
    [ "${new_enable:-${enabled:-}}" = 1 ]
}

# is_firewall_edited_since_merge: returns whether the files differ from those that merge_firewall has read.
is_firewall_edited_since_merge() {
    [ "$(print_firewall_checksum)" != "$firewall_checksum" ]
}

# print_firewall_checksum: prints a checksum of the present files of the cluster and all nodes.
print_firewall_checksum() {
    sha256sum /etc/pve/firewall/cluster.fw /etc/pve/nodes/*/host.fw 2>/dev/null | sha256sum
}

# print_firewall_input: prints the described and the present lines. It runs in a subshell.
print_firewall_input() {
    printf '%s' "$firewall_lines"
    printf '%s\n' {{ firewall_defaults | join("\n") | lines }}
    if [ -n "$new_enable" ]; then printf '%s\n' '@file cluster' '[OPTIONS]' "enable: $new_enable"; fi
    look_member
    case $firewall_lines in *'[IPSET pvegen]'*)
        printf '%s\n' '@file cluster' '[IPSET pvegen]'
        print_corosync_addresses
        ;;
    esac
    print_firewall_files present || return 1
    print_other_firewall_files || return 1
    { print_described_record; list_imminent_records; } | sed -n 's/^firewall[^ ]* /@recorded &/p'
    # An exception also ends the record of an object in a format that removes nothing.
    printf '%s\n' "${described_objects:-}" | sed -n 's/^except /@&/p'
}

# print_other_firewall_files: prints the files that this script does not merge, which may use the cluster's objects.
print_other_firewall_files() {
    managed_files=$(list_managed_firewall_files)
    set -- /dev/null
    for other_file in /etc/pve/firewall/[0-9]*.fw /etc/pve/sdn/firewall/*.fw /etc/pve/nodes/*/host.fw; do
        if [ ! -e "$other_file" ]; then continue; fi
        case $other_file in */host.fw)
            other_name=${other_file%/host.fw}
            if is_word "node/${other_name##*/}" "$managed_files"; then continue; fi
            printf '@other node/%s\n' "${other_name##*/}"
            ;;
        esac
        set -- "$@" "$other_file"
    done
    awk '{ print "?" $0 }' "$@"
}

# list_managed_firewall_files: prints the files that this script merges, on one line. It must run in a subshell.
list_managed_firewall_files() {
    look_member
    printf cluster
    if [ -z "${firewall_lines:-}" ]; then return 0; fi
    printf ' %s' "node/$node"
    # Only the node that changes the cluster's objects also merges the files of the other members.
    if [ -z "${makes:-}" ]; then return 0; fi
    for other in $other_nodes; do
        if is_word "${other%%=*}" "$member_nodes"; then printf ' %s' "node/${other%%=*}"; fi
    done
}

# print_firewall_files present|merged: prints that version of the managed files, for firewall/model.awk.
print_firewall_files() {
    for printed_file in $(list_managed_firewall_files); do
        printf '%s\n' "@manage $printed_file" "@file $printed_file"
        if [ "$1" = merged ]; then
            list_firewall_records "text $printed_file" | sed 's/^/>/'
        else
            printed_path=/etc/pve/$(get_firewall_path "$printed_file")
            # shellcheck disable=SC2016 # awk text
            [ ! -f "$printed_path" ] || run_query awk '{ print ">" $0 }' "$printed_path" || return 1
        fi
    done
}

# print_corosync_addresses: prints the addresses in corosync.conf. They count as the cluster's even if the description
# lacks them, as it does while a node or link is being removed.
print_corosync_addresses() {
    printf '%s' "$corosync_links" | while read -r _ _ link_address; do resolve_host "$link_address"; done
}

# list_firewall_records KIND: prints the records of that kind, without it.
list_firewall_records() {
    case $line_break$firewall_records in *"$line_break$1 "*) ;; *) return 0 ;; esac
    printf '%s\n' "$firewall_records" | sed -n "s|^$1 ||p"
}

# list_changed_firewall_files: prints the files that differ, the cluster's first.
list_changed_firewall_files() {
    list_firewall_records change | cut -d ' ' -f 1 | sort -u
}
