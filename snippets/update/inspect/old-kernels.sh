# may_remove_old_kernels: whether remove_old is set for this node, and its update is complete. The node then runs the
# kernel that it boots by default, and "back" has verified it.
may_remove_old_kernels() {
    say {{ kernel_removers }} | grep -q -x -F -e "$here" && [ "$kind" = - ] && [ -z "$force" ]
}

# list_old_kernel_packages: prints the packages of Proxmox's kernel images that nothing protects or needs.
list_old_kernel_packages() {
    # Its list has the running, pinned and manually added kernels, the two newest, and the newest of the previous series
    # (kernel_keep_versions in proxmox-boot/functions).
    kept_kernels=$(proxmox-boot-tool kernel list) || return 0
    say "$kept_kernels" | grep -q -x -F -e "$(uname -r)" || return 0
    list_kernel_packages | while read -r old_package old_release; do
        if ! say "$kept_kernels" | grep -q -x -F -e "$old_release" && can_purge_alone "$old_package"; then
            say "$old_package"
        fi
    done
}

# list_kernel_packages: prints "PACKAGE RELEASE" for each of Proxmox's kernel images that is installed, and not on hold.
list_kernel_packages() {
    dpkg-query -W -f '${db:Status-Abbrev}${Package}\n' |
        sed -n -E 's/^ii ((proxmox|pve)-kernel-([0-9][0-9a-z.-]*-pve)(-signed)?)$/\1 \3/p'
}

# can_purge_alone PACKAGE...: whether APT would purge them and change nothing else. If a series package depends on a
# signed image, APT would remove the series too, or install the unsigned image.
can_purge_alone() {
    [ "$(call_apt get -s --no-auto-remove purge "$@" | awk '$1 ~ /^(Inst|Remv|Purg)$/ { print $1, $2 }' | sort)" = \
        "$(printf 'Purg %s\n' "$@" | sort)" ]
}
