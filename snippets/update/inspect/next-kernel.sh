# describe_boot_problem RELEASE: prints why the node would not boot this kernel, and the fix; nothing if it would.
describe_boot_problem() {
    [ -n "$1" ] || return 0
    missing_features=$(list_missing_pool_features "$1" | join_lines ', ')
    [ -n "$missing_features" ] || return 0
    printf 'the next kernel, %s, cannot import the root pool: its ZFS lacks the active features %s. %s\n' \
        "$1" "$missing_features" "$(describe_kernel_fix)"
}

# describe_kernel_fix: prints how to select another kernel for the next boot.
describe_kernel_fix() {
{% if by_rpm %}
    say "Install its ZFS module, or keep the running kernel: installkernel $(uname -r)"
{% else %}
    if [ -n "$(get_next_boot_pin)" ]; then
        say "Run on $here: proxmox-boot-tool kernel unpin --next-boot; proxmox-boot-tool refresh"
{% if kernel_pins %}
    elif [ -n "$(get_described_pin)" ]; then
        say 'Pin a newer kernel in [kernel], or none, and apply that.'
{% endif %}
    elif [ -n "$(get_pinned_kernel)" ]; then
        say "Run on $here: proxmox-boot-tool kernel unpin; proxmox-boot-tool refresh"
    else
        say "Reinstall it, or run on $here: proxmox-boot-tool kernel pin $(uname -r); proxmox-boot-tool refresh"
    fi
{% endif %}
}

# predict_next_kernel: prints the installed kernel that the node would boot after the update, which moves the pin of a
# described series. It prints nothing if that series has yet to be installed.
predict_next_kernel() {
{% if kernel_pins %}
    if [ -n "$(get_pinned_series)" ] && [ -z "$(get_next_boot_pin)" ]; then
        list_series_kernels "$(get_pinned_series)" | tail -n 1
        return 0
    fi
{% endif %}
    get_next_kernel
}
