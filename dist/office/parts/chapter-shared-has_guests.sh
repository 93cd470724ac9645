# ---------------------------------------------------------------------------
# CHAPTER shared-has_guests f41765ad30ab310683a028967d9f72ddd835e67c0d3c4e0484f3c189525f006f

# has_guests NODE: returns whether the node has a VM or a container. It starts no process.
has_guests() {
    for guest_config in "/etc/pve/nodes/$1/qemu-server/"*.conf "/etc/pve/nodes/$1/lxc/"*.conf; do
        if [ -e "$guest_config" ]; then return 0; fi
    done
    return 1
}

