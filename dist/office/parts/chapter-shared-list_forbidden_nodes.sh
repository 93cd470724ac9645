# ---------------------------------------------------------------------------
# CHAPTER shared-list_forbidden_nodes 206190c80e99c951f91372d64b5d0a3653b7a773c9f31614a663feb0a282bd88

# list_forbidden_nodes VMID NODE...: prints those of the nodes on which HA must not run the guest. Proxmox VE 9 has
# strict node affinity rules for that, earlier versions have restricted groups. A negative rule lists nodes to avoid.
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
        $2 ~ /^(vm|ct)$/ && $1 == id && $3 == "group" { applies["group", $4] = 1 }
        $2 == "node-affinity" && $3 == "resources" && $4 ~ "(^|[:,])" id "(,|$)" { applies[$2, $1] = 1 }
        $3 == "nodes" { nodes[$2, $1] = $4 }
        $3 == "restricted" || $3 == "strict" { strict[$2, $1] = $4 }
        $3 == "disable" { disabled[$2, $1] = $4 }
        $3 == "affinity" { affinity[$2, $1] = $4 }
        END {
            count = split(candidates, names, " ")
            for (number = 1; number <= count; number++) if (is_forbidden(names[number])) print names[number]
        }'
}

