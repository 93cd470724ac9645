# install_packages: what the unit runs. rpm asks nothing, and keeps the files that somebody has edited.
install_packages() {
    exec >>"$log" 2>&1
    # Until all packages are here, the way to the next release can be given up.
    call_apt get -y --download-only dist-upgrade || is_partly_installed || exit 1
    [ ! -d "$staged_sources" ] || true >"$upgrade_started"
    if ! rpm -q rpm >/dev/null; then
        rm -f /var/lib/rpm/__db*
        rpm --rebuilddb
    fi
    replaced_in_part | while read -r name version; do
        rpm -e --nodeps "$name-$version"
        # Its scripts may not have run.
        call_apt get -y --reinstall install "$name" </dev/null
    done
    call_apt get -y --fix-broken install apt rpm || exit 1
    may_install_updates || exit 0
    call_apt get -y dist-upgrade || exit 1
    update_kernel || exit 1
    [ ! -d "$staged_sources" ] || activate_staged_sources
}

# update_kernel: installs the newest one, with its modules. ALT's program calls apt-get itself.
update_kernel() {
    from=$(get_other_sources)
    if [ -n "$from" ]; then
        printf 'Dir::Etc::SourceList "/dev/null";\nDir::Etc::SourceParts "%s/";\n' "$from" >/run/pvegen-update.conf
        export APT_CONFIG=/run/pvegen-update.conf
    fi
    find_newer_kernel | while read -r flavour _; do
        update-kernel -f -t "$flavour" </dev/null || exit 1
    done
}

# stage_sources: those of the next branch, for a trial. Those of a medium (file:) are left out.
stage_sources() {
    apt-repo list | sed -e '/file:/d; /cdrom:/d' -e "s/$previous_suite/$suite/g" >"$staged_sources/sources.list"
}

# activate_staged_sources: apt-repo also sets the branch for rpm. A mirror stays in use.
activate_staged_sources() {
    apt-repo set "$suite" || exit 1
    apt-repo rm all
    while read -r line; do
        apt-repo add "$line" </dev/null || exit 1
    done <"$staged_sources/sources.list"
    rm -r "$staged_sources"
}
{% if leaves_etcnet %}

# leave_etcnet: from the next boot on ifupdown2 brings the network up, from the file that Proxmox VE reads here.
leave_etcnet() {
    if [ "$(get_major_version)" -ge "$oldest_major" ] && systemctl is-enabled -q network; then
        has_interfaces || refuse "$interfaces does not have the address of this node. It would come back without."
        # For its lock.
        mkdir -p /run/network
        ifreload --all --syntax-check || refuse "ifreload does not take $interfaces."
        run systemctl enable networking || run systemctl enable ifupdown2.networking || exit 1
        run systemctl disable network || exit 1
    fi
}
{% endif %}
