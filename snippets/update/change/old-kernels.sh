# remove_old_kernels: purges them after a good boot. A failure does not stop the update.
remove_old_kernels() {
    may_remove_old_kernels || return 0
    # shellcheck disable=SC2046 # one argument for each package
    set -- $(list_old_kernel_packages)
    [ $# -gt 0 ] && can_purge_alone "$@" || return 0
    if has_unanswered_query; then return 0; fi # a pin may be unknown
    # The packages rewrite the boot entries, so the unit outlives the login.
    if run systemd-run -q --wait --collect --unit="$unit" --setenv=DEBIAN_FRONTEND=noninteractive \
        apt-get -q -y -o DPkg::Lock::Timeout=600 --no-auto-remove purge "$@"; then
        say "Removed old kernels: $*"
    else
        say "Warning: could not remove the old kernels. See: journalctl -u $unit"
    fi
}
