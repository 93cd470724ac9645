# The installation on Debian. During an upgrade, APT uses the next release's sources in the folder $staged_sources.
{!# The upgrade goes from the Debian release $previous_suite to $suite. The file $upgrade_started marks that it can
    no longer be cancelled. $ceph_release is the Ceph release that both support. #!}

# install_packages: runs in the systemd unit. It asks no questions, and keeps modified configuration files.
install_packages() {
    exec >>"$log" 2>&1
    export DEBIAN_FRONTEND=noninteractive UCF_FORCE_CONFFOLD=1 APT_LISTCHANGES_FRONTEND=none NEEDRESTART_MODE=l
    # An upgrade can be cancelled until all its packages are downloaded.
    call_apt get -y --download-only dist-upgrade || is_partly_installed || exit 1
    [ ! -d "$staged_sources" ] || true >"$upgrade_started" || exit 1
    dpkg --force-confdef --force-confold --configure -a
    call_apt get -y --fix-broken install || exit 1
    may_install_updates || exit 0
    call_apt get -y dist-upgrade || exit 1
{% if kernel_pins %}
    follow_kernel_series || exit 1
{% endif %}
    if [ -d "$staged_sources" ] && is_described_major "$(get_major_version)"; then
        activate_staged_sources
    fi
}

# stage_sources: writes the sources of the next release. Repositories on a medium (file:) are disabled.
stage_sources() {
    for file in /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources; do
        if [ -f "$file" ]; then
            media=$(read_apt_sources "$file" "$file" | awk -F '\t' '{ uris = $4 } uris ~ /^file:/')
            print_with_next_ceph "$file" | disable_apt_sources "$file" "$media" |
                sed "s,$previous_suite/updates,$suite-security,g; s/$previous_suite/$suite/g" \
                    >"$staged_sources/${file##*/}" || return 1
        fi
    done
}

# print_with_next_ceph FILE: prints the source file, with $ceph_release in the addresses of its Ceph repositories.
print_with_next_ceph() {
    ceph_lines=$(list_apt_entries "$1" "$1" | classify_apt_sources "$suite" |
        awk -F '\t' '{ first_line = $2; last_line = $3; kind = $8 } kind == "ceph" { print first_line "," last_line }')
    sed "$(for range in $ceph_lines; do say "$range s,\\([^/]/ceph-\\)[a-z]*,\\1$ceph_release,g"; done)" "$1"
}

# activate_staged_sources: replaces the node's sources with them. The old files are kept as FILE.save.
activate_staged_sources() {
    for file in "$staged_sources"/*; do
        old=/etc/apt/sources.list.d/${file##*/}
        if [ "${file##*/}" = sources.list ] && [ ! -f "$old" ]; then old=/etc/apt/sources.list; fi
        if [ -f "$old" ]; then
            { cp -p "$old" "$old.save" && mv "$file" "$old"; } ||
                fail "Cannot replace $old. Fix the error above, and run this command again."
        fi
    done
    rm -r "$staged_sources"
    # Proxmox VE 9 installs this file. Without a subscription it makes every update fail.
    file=/etc/apt/sources.list.d/pve-enterprise.sources
    # A file that has the field Enabled was written by the administrator.
    if [ -e "$file" ] && ! grep -q '^Enabled:' "$file" && ! output_contains 'status: active' pvesubscription get; then
        cp -p "$file" "$file.new.save" &&
            disable_apt_sources "$file" "$(read_apt_sources "$file" "$file" | grep pve-enterprise)" "$file" \
                >"$file.new.save" && mv "$file.new.save" "$file"
    fi
}
{% if kernel_pins %}

{% include 'update/change/kernel-pin.sh' %}
{% endif %}
{% if kernel_removers %}

{% include 'update/change/old-kernels.sh' %}
{% endif %}
