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
