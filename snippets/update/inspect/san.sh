# The paths to the SAN devices below the storages. After a boot, a dead path is absent rather than failed, so verify may
# not see it. The notes "paths ID COUNT" therefore record the paths that worked before.
{!# list_san_devices prints "device ID NAME WORKING EXPECTED STORAGES FAULTS", with "-" for no storages, and "silent
    PROGRAM". A PLAN has lines "TOOL ID METHOD TARGETS TEXT", see plan_guests. #!}

# report_san_devices: prints the records of list_san_devices for this node.
report_san_devices() {
    if has_san; then list_san_devices "$here"; fi
}

# list_working_paths: prints "ID COUNT" for each SAN device of a storage.
list_working_paths() {
    report_san_devices | awk '$1 == "device" && $6 != "-" { print $2, $4 }'
}

# describe_lost_paths: prints a line for each device with fewer working paths than were noted.
describe_lost_paths() {
    {
        report_san_devices
        list_notes paths | sed 's/^/noted /'
    } | awk '
        $1 == "silent" { print $2 " does not respond" }
        $1 == "device" { name[$2] = $3; working[$2] = $4 }
        $1 == "noted" && $3 > noted[$2] { noted[$2] = $3 }
        END {
            for (id in noted) {
                count = working[id] + 0
                if (count < noted[id]) print (id in name ? name[id] : id) ": " count " of " noted[id]
            }
        }' | sort
}

have_paths_returned() {
    [ -z "$(describe_lost_paths)" ]
}

# require_noted_paths: waits for the paths, because pvestatd logs in to an iSCSI portal only after the boot.
require_noted_paths() {
    [ -n "$(list_notes paths)" ] || return 0
    wait_for 300 'the paths to the SAN, for up to 5 minutes' have_paths_returned && return 0
    fail "$here has fewer working paths to the SAN than before the update ($(describe_lost_paths | join_lines '; '))." \
        "Check its cables and logins (see: multipath -ll; nvme list-subsys). Then run: $(format_command back)" \
        "To return the guests anyway: $(format_command 'back force')"
}

# list_degraded_targets PLAN: prints a warning for each degraded SAN device of the nodes that may get a guest.
list_degraded_targets() {
    for san_node in $(list_plan_targets "$1"); do
        on_node "$san_node" sh -s paths <"$0" 2>/dev/null | awk -v node="$san_node" '
            BEGIN { start = "Warning: guests may move to " node ", " }
            $1 == "silent" { print start "whose SAN paths are unknown, because " $2 " does not respond." }
            $1 == "device" && $6 != "-" && $4 < $5 {
                print start "which has " $4 " of " $5 " working paths to " $3 " (storage " $6 ")."
            }'
    done
}

# list_plan_targets PLAN: HA may select any other node.
list_plan_targets() {
    say "$1" | while read -r _ _ method targets _; do
        case $method in
            migrate | ha-request) say "$targets" | tr , '\n' ;;
            ha-migrate) list_other_nodes ;;
            *) ;;
        esac
    done | sort -u
}
