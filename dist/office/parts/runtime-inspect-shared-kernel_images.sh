# get_pinned_kernel: prints the release that is pinned permanently, if any (pin_kernel in proxmox-boot-tool).
get_pinned_kernel() {
    query_file /etc/kernel/proxmox-boot-pin | head -n 1
}

# get_next_boot_pin: prints the release that is pinned for the next boot only, if any. It takes precedence.
get_next_boot_pin() {
    query_file /etc/kernel/next-boot-pin | head -n 1
}

# is_kernel_installed RELEASE: returns whether it has an image and an initramfs.
is_kernel_installed() {
    [ -f "/boot/vmlinuz-$1" ] && [ -f "/boot/initrd.img-$1" ]
}

# list_missing_pool_features RELEASE [enabled]: prints the root pool's active features that this kernel's ZFS lacks.
# It could not import the pool for writing (spa_features_check in zfeature.c). With "enabled", it prints those that are
# not active yet.
list_missing_pool_features() {
    root_dataset=$(findmnt -n -v -t zfs -o SOURCE /)
    if [ -z "$root_dataset" ] || [ "$1" = "$(uname -r)" ]; then return 0; fi
    root_pool_features=$(zpool get -H -o property,value all "${root_dataset%%/*}" |
        sed -n "s/^feature@\(.*\)\t${2:-active}\$/\1/p")
    list_missing_words "$root_pool_features" "$(list_kernel_pool_features "$1")"
}

# list_kernel_pool_features RELEASE: prints the pool features that this kernel's ZFS supports, and a few other words.
# The module has the GUID of each, which ends with its name (zpool_feature_init in zfeature_common.c). Before OpenZFS
# 2.2, that code is in the module zcommon.
list_kernel_pool_features() {
    find "/lib/modules/$1/" -name 'zfs.ko*' -o -name 'zcommon.ko*' 2>/dev/null | while read -r zfs_module; do
        case $zfs_module in
            *.xz) xzcat "$zfs_module" ;;
            *.zst) zstdcat "$zfs_module" ;;
            *) cat "$zfs_module" ;;
        esac
    done | grep -a -o -E -e '(com|org)[.][a-z-]+:[a-z0-9_]+' | sed 's/.*://'
}

