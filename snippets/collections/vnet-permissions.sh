# ---------------------------------------------------------------------------
# The permissions of a VNet that moves to another zone. From Proxmox VE 9.3 on, the next activation moves them to the
# new path, also at a boot (cleanup_access_control in PVE::Network::SDN). No plan would find a deleted one there.
# CHAPTER vnet-permissions {{ digest }}

# need_no_moving_permissions ZONE/VNET...: refuses an apply that would move one of these VNets to its zone, but would
# not remove its deleted permissions before the activation.
need_no_moving_permissions() {
    if [ "$phase" != need ] || [ "$call" != apply ] || [ -z "$makes" ]; then return 0; fi
    if is_following_plan && comes_to exclusive; then return 0; fi
    for old_vnet_path in $(list_old_vnet_paths "$*"); do
        if judge_dropped_objects | grep -q -E -e "^deleted acl/${old_vnet_path}[:/]"; then
            need_failed {{ fault("sdn.moving_permission", path=v("$old_vnet_path")) }} \
                {{ m("sdn.moving_permission_do", again=v("$again")) }}
        fi
    done
}

# list_old_vnet_paths 'ZONE/VNET...': prints the present ACL path of each of these VNets that is active in another zone.
list_old_vnet_paths() {
    read_json /etc/pve/sdn/.running-config | awk -v described=" $1 " '
        split($1, path, "/") == 5 && path[2] == "vnets" && path[5] == "zone" && index(described, "/" path[4] " ") {
            if (!index(described, " " $2 "/" path[4] " ")) print "/sdn/zones/" $2 "/" path[4]
        }'
}
