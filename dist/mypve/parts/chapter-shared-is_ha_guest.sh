# ---------------------------------------------------------------------------
# CHAPTER shared-is_ha_guest 9973c135490a9fdff5591daa21883bd7bf380631f6f25e459ceed93af097d771

# is_ha_guest VMID: returns whether requests for this guest go through HA (vm_is_ha_managed).
is_ha_guest() {
    case $(get_requested_ha_state "$1") in '' | ignored) false ;; *) [ "$(get_disarm_mode)" != ignore ] ;; esac
}

