# High availability: its configuration, and the state that the manager publishes after each round (PVE::HA::Config).
# awk_sections sets SectionType, SectionId, Key and Value; Key is empty on a header such as "vm: 100". The status is
# read as lines such as "/service_status/vm:100/node pve1".

# read_ha_resources: prints "SID STATE GROUP" for each resource, as in "vm:100 started -". STATE is the requested one;
# "enabled" is an alias of the default, "started" (checked_resources_config).
read_ha_resources() {
    [ -r /etc/pve/ha/resources.cfg ] || return 0
    run_query awk "$awk_sections"'
        { sid = SectionType ":" SectionId }
        Key == "" { sids[++count] = sid }
        !((sid, Key) in option) { option[sid, Key] = Value }
        END {
            for (number = 1; number <= count; number++) {
                state = option[sids[number], "state"]
                group = option[sids[number], "group"]
                print sids[number], (state ~ /^(enabled)?$/ ? "started" : state), (group == "" ? "-" : group)
            }
        }' /etc/pve/ha/resources.cfg
}

# has_ha: returns whether the cluster has HA resources.
has_ha() {
    [ -n "$(read_ha_resources)" ]
}

# get_requested_ha_state VMID: prints the guest's configured state; nothing if it is not an HA resource.
get_requested_ha_state() {
    read_ha_resources | awk -v id="$1" '$1 == "vm:" id || $1 == "ct:" id { print $2 }'
}

# is_ha_guest VMID: returns whether requests for this guest go through HA (vm_is_ha_managed).
is_ha_guest() {
    case $(get_requested_ha_state "$1") in '' | ignored) false ;; *) [ "$(get_disarm_mode)" != ignore ] ;; esac
}

# list_forbidden_nodes VMID NODE...: prints those of the nodes on which HA must not run the guest. Proxmox VE 9 has
# strict node affinity rules for that, earlier versions have restricted groups. A negative rule lists nodes to avoid.
# Guests that must stay together share their rule (create_implicit_positive_resource_affinity_node_affinity_rules).
list_forbidden_nodes() {
    restricted_guest=$1
    shift
    for ha_file in resources groups rules; do
        read_sections "/etc/pve/ha/$ha_file.cfg"
    done | awk -v id="$restricted_guest" -v candidates="$*" '
        function is_forbidden(node,    rule, is_listed) {
            for (rule in applies) {
                if (strict[rule] != 1 || disabled[rule] == 1) continue
                is_listed = nodes[rule] ~ "(^|,)" node "([:,]|$)"
                if (affinity[rule] == "negative" ? is_listed : !is_listed) return 1
            }
            return 0
        }
        function add_rules_of(guest,    rule, companions, number) {
            if (is_visited[guest]++) return
            for (rule in guests) {
                if (!index("," guests[rule] ",", "," guest ",") || disabled[rule] == 1) continue
                applies[rule] = 1
                if (rule !~ /^resource-affinity/ || affinity[rule] != "positive") continue
                number = split(guests[rule], companions, ",")
                while (number > 0) add_rules_of(companions[number--])
            }
        }
        { name = $1; type = $2; key = $3; value = $4 }
        type ~ /^(vm|ct)$/ && name == id && key == "group" { applies["group", value] = 1 }
        key == "resources" { gsub(/[a-z]+:/, "", value); guests[type, name] = value }
        key == "nodes" { nodes[type, name] = value }
        key == "restricted" || key == "strict" { strict[type, name] = value }
        key == "disable" { disabled[type, name] = value }
        key == "affinity" { affinity[type, name] = value }
        END {
            add_rules_of(id)
            count = split(candidates, names, " ")
            for (number = 1; number <= count; number++) if (is_forbidden(names[number])) print names[number]
        }'
}

# has_failback VMID: returns whether HA keeps the guest on the nodes that its rule prefers, which is the default. The
# option exists from Proxmox VE 9 on (select_service_node in PVE::HA::Manager).
has_failback() {
    ! read_sections /etc/pve/ha/resources.cfg | grep -q -x -E -e "$1 (vm|ct) failback 0"
}

# read_ha_status: prints the manager's status as flatten_json does. It fails if there is none, or it cannot be read.
read_ha_status() {
    read_json /etc/pve/ha/manager_status
}

# get_ha_status PATH: prints a value of the manager's status.
get_ha_status() {
    read_ha_status | select_value "$1"
}

# read_ha_services: prints "SID NODE STATE TARGET UID" for each resource that the manager tracks, with "-" for a value
# that is not set. It fails like read_ha_status.
read_ha_services() {
    ha_status_lines=$(read_ha_status) || return 1
    printf '%s\n' "$ha_status_lines" | awk '
        function get(sid, key) { return (sid, key) in value ? value[sid, key] : "-" }
        split($1, path, "/") == 4 && path[2] == "service_status" && $2 != "null" {
            if (!seen[path[3]]++) sids[++count] = path[3]
            value[path[3], path[4]] = $2
        }
        END {
            for (number = 1; number <= count; number++) {
                sid = sids[number]
                print sid, get(sid, "node"), get(sid, "state"), get(sid, "target"), get(sid, "uid")
            }
        }'
}

# read_ha_nodes: prints "NODE STATE" for each node that the manager knows, as in "pve1 maintenance".
read_ha_nodes() {
    read_ha_status | sed -n 's|^/node_status/||p'
}

# get_disarm_mode: prints "freeze" or "ignore" if HA is disarmed, or about to be.
get_disarm_mode() {
    get_ha_status /disarm/mode
}

# is_ha_disarmed: returns whether all nodes have released their watchdogs (handle_disarm in PVE::HA::Manager).
is_ha_disarmed() {
    [ "$(get_ha_status /disarm/state)" = disarmed ]
}

# get_lrm_mode NODE: prints the mode of the node's resource manager, such as "active" or "restart", or nothing.
get_lrm_mode() {
    read_json "/etc/pve/nodes/$1/lrm_status" | select_value /mode
}

# get_lrm_state NODE: prints the state of the node's resource manager, which is "active" while it manages guests.
get_lrm_state() {
    read_json "/etc/pve/nodes/$1/lrm_status" | select_value /state
}
