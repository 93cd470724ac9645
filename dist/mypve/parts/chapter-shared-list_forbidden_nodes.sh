# ---------------------------------------------------------------------------
# CHAPTER shared-list_forbidden_nodes 41cad2c2131ff526a5b71b4523a0fdcfe9bde35442b5c098eac7787711fcb7e7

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
        $2 ~ /^(vm|ct)$/ && $1 == id && $3 == "group" { applies["group", $4] = 1 }
        $3 == "resources" { gsub(/[a-z]+:/, "", $4); guests[$2, $1] = $4 }
        $3 == "nodes" { nodes[$2, $1] = $4 }
        $3 == "restricted" || $3 == "strict" { strict[$2, $1] = $4 }
        $3 == "disable" { disabled[$2, $1] = $4 }
        $3 == "affinity" { affinity[$2, $1] = $4 }
        END {
            add_rules_of(id)
            count = split(candidates, names, " ")
            for (number = 1; number <= count; number++) if (is_forbidden(names[number])) print names[number]
        }'
}

