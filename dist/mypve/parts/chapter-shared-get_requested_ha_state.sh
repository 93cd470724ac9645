# ---------------------------------------------------------------------------
# CHAPTER shared-get_requested_ha_state 699b28b0c99f233346f3eb77bd49048f22c041bf2231e4b59c2fcbc42db5fc14

# get_requested_ha_state VMID: prints the guest's configured state; nothing if it is not an HA resource.
get_requested_ha_state() {
    read_ha_resources | awk -v id="$1" '$1 == "vm:" id || $1 == "ct:" id { print $2 }'
}

