# DKMS skips a kernel without headers, and a driver without AUTOINSTALL, with the exit status 0 (dkms_autoinstaller, and
# autoinstall in dkms). These functions read files, because "dkms status" names packages instead of modules, and does
# not know the kernel's own modules.

# list_dkms_warnings RELEASE: prints a warning and the fixes if this kernel lacks a loaded DKMS module.
list_dkms_warnings() (
    release=$1
    missing_modules=$(list_missing_dkms_modules "$release" | join_lines ', ')
    [ -n "$missing_modules" ] || return 0
    say "Warning: the next kernel, $release, lacks these loaded DKMS modules: $missing_modules"
    {
        say "Their devices may not work after the boot. If one is a NIC, $here may be unreachable."
        list_kernel_modules "$release" | grep -x -F -e "$(list_missing_dkms_modules "$release")" | sort -u |
            join_lines ', ' | sed 's/^/The kernel has its own version of these, which may lack features: /'
        advise_dkms_build "$release"
        advise_keeping_kernel
    } | sed 's/^/  /'
)

# list_missing_dkms_modules RELEASE: prints the loaded DKMS modules that this kernel lacks.
list_missing_dkms_modules() (
    release=$1
    needed_modules=$(list_loaded_dkms_modules)
    [ -n "$release" ] && [ -n "$needed_modules" ] || return 0
    present_modules=$({
        list_installed_builds "$release"
        list_kernel_modules "$release" | grep -x -F -e "$needed_modules" | filter_replaceable_modules
    } | grep -x -F -e "$needed_modules")
    list_missing_words "$needed_modules" "$present_modules"
)

# list_loaded_dkms_modules: if lsmod fails, all DKMS modules count as loaded.
list_loaded_dkms_modules() (
    dkms_modules=$(list_dkms_modules | tr - _ | sort -u)
    [ -n "$dkms_modules" ] || return 0
    loaded_modules=$(lsmod) || loaded_modules=$dkms_modules
    say "$loaded_modules" | cut -d ' ' -f 1 | grep -x -F -e "$dkms_modules" | sort
)

# list_dkms_modules: prints the modules that DKMS provides for any kernel, or provided when this update began.
list_dkms_modules() {
    find /var/lib/dkms/*/*/*/*/module /lib/modules/*/updates/dkms 2>/dev/null | extract_module_names
    # The update of a driver deletes all builds of its old version. The name of its package is the module's default.
    name_setting='PACKAGE_NAME|(BUILT|DEST)_MODULE_NAME[^=]*'
    sed -n -E "s/^[[:space:]]*($name_setting)=[\"']?([A-Za-z0-9_-]+).*/\\3/p" \
        /var/lib/dkms/*/*/source/dkms.conf 2>/dev/null
    list_notes module
}

# list_kernel_modules RELEASE: prints its installed and its built-in modules, named as by lsmod.
list_kernel_modules() (
    module_dir=/lib/modules/$1
    {
        find "$module_dir/"
        cat "$module_dir/modules.builtin"
    } 2>/dev/null | extract_module_names | tr - _
)

# list_installed_builds RELEASE: prints the modules that were added to this kernel. DKMS may also install among the
# kernel's own, and then its link kernel-RELEASE-ARCHITECTURE shows that (do_install in dkms).
list_installed_builds() (
    module_dir=/lib/modules/$1
    find "$module_dir/updates" "$module_dir/extra" /var/lib/dkms/*/"kernel-$1"-*/module 2>/dev/null |
        extract_module_names | tr - _
    # DKMS can rename a module's file (DEST_MODULE_NAME), as it does for Debian's nvidia-current.ko.
    dkms_dir=$module_dir/updates/dkms
    modinfo -F name "$dkms_dir"/*.ko "$dkms_dir"/*.ko.[gx]z "$dkms_dir"/*.ko.zst 2>/dev/null
)

# filter_replaceable_modules <NAMES: prints those for which a kernel's own module of the same name is enough: ZFS, and
# modules that are loaded from the kernel's own tree already. Any other has the taint O (show_taint in the kernel).
filter_replaceable_modules() (
    while read -r module; do
        case $module in
            zfs | spl | icp | zavl | zcommon | zlua | znvpair | zunicode | zzstd) say "$module" ;;
            *) taint=$(cat "/sys/module/$module/taint" 2>/dev/null) && [ "${taint#*O}" = "$taint" ] && say "$module" ;;
        esac
    done
)

# extract_module_names <PATHS: the suffixes are those of set_module_suffix in dkms.
extract_module_names() {
    sed -n -E 's,^.*/([^/]+)[.]ko([.](gz|xz|zst))?$,\1,p'
}

# advise_dkms_build RELEASE: DKMS does not rebuild the initramfs, which a disk controller's driver must be in.
advise_dkms_build() (
    release=$1
    if [ -e "/lib/modules/$release/build/include" ]; then
        say "The kernel's headers are installed. To build a driver that \"dkms status\" lists, run on $here:" \
            "  dkms install NAME/VERSION -k $release"
    else
        if lacks_medium; then say "Mount the medium at $source_dir."; fi
        say "To build them, run on $here:" \
            "  apt-get install $(list_header_packages "$release")$(format_medium_options)" \
            "  dkms autoinstall -k $release"
    fi
{% if by_rpm %}
    say "  make-initrd -k $release"
{% else %}
    say "  update-initramfs -u -k $release"
{% endif %}
)

# list_header_packages RELEASE: prints them in one line.
list_header_packages() (
    release=$1
{% if by_rpm %}
    flavour=${release#*-}
    say "kernel-headers-modules-${flavour%-alt*}"
{% else %}
    prefix=proxmox-headers
    [ "$(get_major_version)" -ge 8 ] || prefix=pve-headers
    case $release in
        # The package of the series brings the headers of later kernels.
        *-pve) say "$prefix-$release $prefix-${release%.*}" ;;
        *) say "linux-headers-$release" ;;
    esac
{% endif %}
)

# advise_keeping_kernel: prints how to boot the running kernel again, unless it has lost its image or a module.
advise_keeping_kernel() (
    release=$(uname -r)
    [ -e "/boot/vmlinuz-$release" ] && [ -z "$(list_missing_dkms_modules "$release")" ] || return 0
    say 'To keep the running kernel instead:'
{% if by_rpm %}
    say "  installkernel $release"
{% else %}
    if [ -n "$(get_next_boot_pin)" ]; then
        say "  proxmox-boot-tool kernel pin $release --next-boot; proxmox-boot-tool refresh"
    fi
{% if kernel_pins %}
    if [ -n "$(get_described_pin)" ]; then
        # Until this update has ended, apply keeps this script, which would restore the old pin.
        say "  Do not reboot. If an update has begun, end it: $(format_command back)" \
            "  Set pin = \"$release\" in the [node.kernel] of $here, and apply that before you go on."
        return 0
    fi
{% endif %}
    say "  proxmox-boot-tool kernel pin $release; proxmox-boot-tool refresh"
{% endif %}
)
{% if not by_rpm %}

# describe_need_for_pin: prints why the node should not boot its newest kernel; nothing if it can.
describe_need_for_pin() (
    release=$(get_newest_kernel)
    missing_modules=$(list_missing_dkms_modules "$release" | join_lines ', ')
    [ -z "$missing_modules" ] || say "$release lacks the DKMS modules $missing_modules"
)
{% endif %}
