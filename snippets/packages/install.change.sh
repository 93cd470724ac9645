# --- State-changing functions of packages

# change_packages "INSTALL..." "REMOVE...": runs APT with the lists of the simulation. It asks no questions, and keeps
# existing configuration files.
change_packages() {
    changing_packages=$1$2
    # shellcheck disable=SC2046 # one argument for each package
    set -- -c "$apt_dir/apt.conf" -qq -y install $(print_apt_arguments "$1" "$2")
    run apt-get apt-get --download-only "$@" ||
        stop {{ m("packages.download_failed") }} {{ m("packages.download_failed_do") }} "$run_output"
    if is_word systemd-boot "$unwanted_packages" && may_use_systemd_boot; then
        # Without the meta-package, "apt autoremove" would remove the boot loader.
        run apt-mark apt-mark manual systemd-boot-efi systemd-boot-tools || return 1
    fi
    for recorded_package in $changing_packages; do record_entry "$recorded_package"; done
    # In its own session, dpkg is not interrupted by Ctrl+C or a lost login.
    run apt-get setsid env DEBIAN_FRONTEND=noninteractive UCF_FORCE_CONFFOLD=1 APT_LISTCHANGES_FRONTEND=none \
        NEEDRESTART_MODE=l apt-get "$@" || stop {{ m("packages.apt_failed") }} {{ m("packages.apt_failed_do") }} "$run_output"
}

# disable_undescribed_sources "DESCRIBED...": disables the other entries in the temporary copies of the source files,
# and prints their files and servers.
disable_undescribed_sources() {
    name_separator=''
    for copied_source in "$apt_dir/etc/sources.list" "$apt_dir/etc/sources.list.d/"*; do
        if [ ! -f "$copied_source" ] || is_word "/etc/apt/${copied_source#"$apt_dir/etc/"}" "$1"; then continue; fi
        other_entries=$(read_apt_sources "$copied_source" "$copied_source" | select_undescribed_sources "$1")
        if [ -z "$other_entries" ]; then continue; fi
        limited_source=$(disable_apt_sources "$copied_source" "$other_entries" "$copied_source") || return 1
        printf '%s\n' "$limited_source" >"$copied_source" || return 1
        printf '%s (%s)' "$name_separator${copied_source##*/}" "$(printf '%s\n' "$other_entries" | name_source_servers)"
        name_separator=', '
    done
}
