# print_node_options: prints the node's notes, wake-on-LAN settings, start delay and ballooning target.
print_node_options() {
    [ ! -r /etc/pve/local/config ] || read_node_options </etc/pve/local/config | sed 's/^/node-option /'
}
