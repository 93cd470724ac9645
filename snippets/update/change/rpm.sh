# The installation on ALT Linux. During an upgrade, APT uses the next branch's sources in the folder $staged_sources.

# install_packages: runs in the systemd unit. rpm asks no questions, and keeps modified configuration files.
install_packages() {
    exec >>"$log" 2>&1
    if ! is_partly_installed && has_stale_repositories; then
        activate_staged_sources
        exit
    fi
    # An upgrade can be cancelled until all its packages are downloaded.
    call_apt get -y --download-only dist-upgrade || is_partly_installed || exit 1
    if [ -d "$staged_sources" ]; then
        true >"$upgrade_started" || exit 1
        prefer_new_branch || exit 1
    fi
    if ! rpm -q rpm >/dev/null; then
        rm -f /var/lib/rpm/__db*
        rpm --rebuilddb
    fi
    list_duplicate_packages | while read -r name version; do
        rpm -e --nodeps "$name-$version"
        # The scripts of the newer version may not have run.
        call_apt get -y --reinstall install "$name" </dev/null
    done
    call_apt get -y --fix-broken install apt rpm || exit 1
    may_install_updates || exit 0
    call_apt get -y dist-upgrade || exit 1
    update_kernel || exit 1
    if [ -d "$staged_sources" ] && is_described_major "$(get_major_version)"; then
        activate_staged_sources
    fi
}

# update_kernel: installs the newest kernel, with its modules. update-kernel calls apt-get itself, so it gets the
# sources and the proxy through APT_CONFIG. The subshell keeps that from apt-repo, which would edit the sources.
update_kernel() (
    sources=$(get_other_sources)
    proxy_option=$(print_apt_proxy_option "${described_proxy:-}" /etc/apt)
    if [ -n "$sources$proxy_option" ]; then
        export APT_CONFIG=/run/pvegen-update.conf
        true >"$APT_CONFIG" && chmod 600 "$APT_CONFIG" || exit 1 # the proxy may have a password
        {
            [ -z "$sources" ] || printf 'Dir::Etc::SourceList "/dev/null";\nDir::Etc::SourceParts "%s/";\n' "$sources"
            [ -z "$proxy_option" ] || printf '%s\n' "$proxy_option"
        } >"$APT_CONFIG"
    fi
    find_newer_kernel | while read -r flavour _; do
        update-kernel -f -t "$flavour" </dev/null || exit 1
    done
)

{% include 'update/change/rpm-sources.sh' %}
{% if leaves_etcnet %}

{% include 'update/change/etcnet.sh' %}
{% endif %}
