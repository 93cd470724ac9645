# ---------------------------------------------------------------------------
# Interrupted package installations. They stop APT, and can leave the newest kernel without an initrd.
# CHAPTER unfinished-packages {{ digest }}
{!# fail_or_warn fails verify, and warns in apply. #!}

# expect_finished_packages: tests that no package installation was interrupted. A running one is no fault. The locks
# are tested twice, because an installation may begin or end while dpkg's status is read.
expect_finished_packages() {
    if ! is_applying && ! is_verifying; then return 0; fi
    if is_dpkg_locked; then
        record_untested {{ m("area.packages_busy") }}
        return 0
    fi
    unfinished_packages=$(list_dpkg_packages '^.[HUF]') # half-installed, unpacked or half-configured
    # APT refuses to work while dpkg's journal has entries (debSystem::CheckUpdates).
    for journal_entry in /var/lib/dpkg/updates/[0-9]*; do
        if [ -e "$journal_entry" ]; then unfinished_packages=${unfinished_packages:-$journal_entry}; fi
    done
    record_tested {{ m("area.packages") }}
    if [ -z "$unfinished_packages" ] || is_dpkg_locked; then return 0; fi
    fail_or_warn health {{ fault("packages.interrupted") }} "$(printf '%s\n' "$unfinished_packages" | head -n 12)" \
        {{ m("packages.interrupted_do") }}
}
