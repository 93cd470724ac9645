# ---------------------------------------------------------------------------
# CHAPTER shared-list_forbidden_nodes 16c45f43cfbfc5f10ab236312e5507544525e30f552682c5aa326b511c4b053f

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

