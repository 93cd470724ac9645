# list_guest_configs NODE: prints the configuration files of the node's guests.
list_guest_configs() {
    for guest_directory in "/etc/pve/nodes/$1/lxc" "/etc/pve/nodes/$1/qemu-server"; do
        query_tree "$guest_directory" -ignore_readdir_race -name '*.conf'
    done | sort
}

