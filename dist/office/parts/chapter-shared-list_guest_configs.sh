# ---------------------------------------------------------------------------
# CHAPTER shared-list_guest_configs b8fd919eca5c64a2885de0fb701df2770f331e600b5bfce87d246d8e09c35b5b

# list_guest_configs NODE: prints the configuration files of the node's guests.
list_guest_configs() {
    find "/etc/pve/nodes/$1/qemu-server" "/etc/pve/nodes/$1/lxc" -name '*.conf' 2>/dev/null | sort
}

