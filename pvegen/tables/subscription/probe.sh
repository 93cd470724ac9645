# print_subscription: prints whether the node has an active subscription. Its key and server ID stay on the node.
print_subscription() {
    [ -e /etc/subscription ] || return 0
    if pvesubscription get 2>/dev/null | grep -q -i '^status: *active'; then fact subscription active; fi
}
