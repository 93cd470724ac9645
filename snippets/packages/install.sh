# ---------------------------------------------------------------------------
# Installing and removing packages. APT first simulates the change, which is made only if it is known to be safe. No
# repository is contacted while the packages are as described.
# $package_changes has the simulated changes, as "install|upgrade|remove NAME OLD NEW". With $uses_medium, the packages
# come from the medium of --medium. $skipped_sources names the undescribed repositories that were left out.
# CHAPTER install {{ digest }}

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_unsafe_packages={{ awk("packages/unsafe") }}

# want_packages "INSTALL..." "REMOVE..." ["SOURCE..."]: ensures that the first packages are installed, and that the
# others are not. SOURCE is the URI or the file of a described repository.
want_packages() {
    find_pending_packages "$1" "$2"
    if [ "$call" = lacks_packages ]; then return 0; fi
    # shellcheck disable=SC2086 # split into words
    undo_install $1 $2
    if [ "$phase" = want ]; then report_packages "$1" "$2"; fi
    if [ -z "$missing_packages$unwanted_packages" ] || [ "$call" = verify ]; then return 0; fi
    if [ "$phase" = need ] || [ "$call" = apply ]; then
        # apply simulates again, because the node may have changed since its requirements were tested.
        need_idle_package_manager || return 0
        open_apt_lists
        need_safe_package_changes "${3:-}"
    fi
    if [ "$phase" = want ]; then
        if [ -n "${uses_medium:-}" ]; then note "also: "{{ m("packages.from_medium", date=v("$medium_date")) }}; fi
        if [ -n "${skipped_sources:-}" ]; then note_warning {{ m("packages.skipped", names=v("$skipped_sources")) }}; fi
        differs {{ m("packages.all") }} "$(describe_pending_packages)" "$(format_package_changes)" \
            change_packages "$missing_packages" "$unwanted_packages"
    fi
    provide_package_changes
    if [ "$undo" = close_apt_lists ]; then close_apt_lists; fi
}

# provide_package_changes: records the result of APT's simulation for the later steps. The missing packages count even
# if it has failed, because the requirements of those steps would only repeat the refusal.
provide_package_changes() {
    for changed_package in $missing_packages $(select_packages install "${package_changes:-}"); do
        provide package "$changed_package"
    done
    for changed_package in $(select_packages remove "${package_changes:-}"); do provide removal "$changed_package"; done
}

# find_pending_packages "INSTALL..." "REMOVE...": sets $missing_packages and $unwanted_packages, with a space before
# each name. A package whose installation is unfinished is in either.
find_pending_packages() {
    missing_packages='' unwanted_packages=''
    # shellcheck disable=SC2086 # split into words
    query_packages $1 $2
    for described_package in $1; do
        read_package "$described_package" || missing_packages="$missing_packages $described_package"
    done
    for described_package in $2; do
        if read_package "$described_package" || [ -n "$package_version" ]; then
            unwanted_packages="$unwanted_packages $described_package"
        fi
    done
}

# report_packages "INSTALL..." "REMOVE...": reports the packages that are as described. verify fails on the others.
report_packages() {
    for described_package in $1; do
        if ! is_word "$described_package" "$missing_packages"; then
            same {{ m("packages.installed", name=v("$described_package")) }}
        elif [ "$call" = verify ] && ! is_being_installed "$described_package"; then
            failed {{ fault("packages.missing", name=v("$described_package")) }}
        fi
    done
    for described_package in $2; do
        if ! is_word "$described_package" "$unwanted_packages"; then
            same {{ m("packages.absent", name=v("$described_package")) }}
        elif [ "$call" = verify ]; then
            failed {{ fault("packages.unwanted", name=v("$described_package")) }}
        fi
    done
}

# is_being_installed NAME: returns whether a running installation has unpacked the package, or has just finished it.
is_being_installed() {
    read_package "$1"
    if [ -z "$package_version" ]; then return 1; fi
    if is_dpkg_locked; then return 0; fi
    forget_answers
    read_package "$1"
}

# need_idle_package_manager: requires that no installation is running or was interrupted, and returns whether that is
# so. We do not finish an interrupted one, because it may be an upgrade that restarts corosync.
need_idle_package_manager() {
    if ! wait_for {{ m("packages.unlocked") }} 180 is_apt_unlocked; then
        reject_packages {{ fault("packages.locked") }} {{ m("packages.locked_do") }} "$(ps -o pid=,comm= -p "$apt_lock_holder")"
    elif [ -d /var/lib/dpkg/updates ] && has_unfinished_dpkg_run; then
        reject_packages {{ fault("packages.interrupted") }} {{ m("packages.interrupted_do") }} "$actual"
    else
        return 0
    fi
    return 1
}

# is_apt_unlocked: returns whether no process holds a lock of APT or dpkg, and otherwise sets $apt_lock_holder.
is_apt_unlocked() {
    apt_lock_holder=$(find_lock_holder /var/lib/dpkg/lock-frontend /var/lib/dpkg/lock /var/cache/apt/archives/lock)
    [ -z "$apt_lock_holder" ]
}

# has_unfinished_dpkg_run: returns whether dpkg has unfinished packages, which it puts into $actual, or a journal
# (CheckUpdates in APT's debsystem.cc). APT would configure these packages along with ours.
has_unfinished_dpkg_run() {
    actual=$(list_dpkg_packages '^.[HUFWt]|R')
    [ -n "$actual$(find /var/lib/dpkg/updates -name '[0-9]*')" ]
}

# need_safe_package_changes "SOURCE...": sets $package_changes to the simulated changes, which must be safe.
need_safe_package_changes() {
    try_medium
    if [ -n "$uses_medium" ]; then return 0; fi
    package_changes=''
    # A removal needs no repository.
    if [ -z "$missing_packages" ]; then
        limit_apt_sources ''
    elif ! read_package_lists "$1"; then
        return 0
    fi
    need_safe_simulation
}

# need_safe_simulation: does that with the lists that have been read.
need_safe_simulation() {
    # shellcheck disable=SC2046 # one argument for each package
    if ! simulate_apt install $(print_apt_arguments "$missing_packages" "$unwanted_packages"); then
        reject_impossible_packages
    else
        package_changes=$(printf '%s\n' "$apt_output" | parse_apt_simulation)
        need_exact_package_names && need_local_package_files && need_suitable_medium && need_no_unsafe_change
    fi
}

# print_apt_arguments "INSTALL..." "REMOVE...": prints the arguments for "apt-get install", where "NAME-" is a removal.
print_apt_arguments() {
    printf '%s\n' "$1" "$(printf '%s\n' "$2" | sed 's/[^ ][^ ]*/&-/g')"
}

# simulate_apt COMMAND PACKAGE...: sets $apt_output to APT's simulation, and fails if APT would refuse the command.
simulate_apt() {
    # ALT's APT only warns about essential packages (ShowEssential in apt-get.cc).
    query_apt -s -y "$@" && ! printf '%s\n' "$apt_output" 2>/dev/null | grep -q -e 'essential packages will be removed'
}

{!# APT prints "Inst NAME (NEW ...)" for an installation, "Inst NAME [OLD] (NEW ...)" for an upgrade, and "Remv NAME
    [OLD]" for a removal. #!}
# parse_apt_simulation <OUTPUT: prints "install|upgrade|remove NAME OLD NEW" for each package, with "-" for no version
# (pkgSimulate::Describe). ALT's APT appends "#VERSION" to the name of a kernel, and omits the version of a removal.
parse_apt_simulation() {
    awk '
        $1 !~ /^(Inst|Remv|Purg)$/ { next }
        {
            sub(/[#:].*/, "", $2)
            old = $3 ~ /^\[.+\]$/ ? substr($3, 2, length($3) - 2) : "-"
        }
        $1 != "Inst" { print "remove", $2, old, "-"; next }
        old == "-" { print "install", $2, old, substr($3, 2); next }
        { print "upgrade", $2, old, substr($4, 2) }' | sort -u -k 2
}

# select_packages WORD LINES: prints the second word of the lines that start with WORD, on one line.
select_packages() {
    printf '%s\n' "$2" | awk -v word="$1" '$1 == word { print $2 }' | paste -s -d ' ' -
}

# need_exact_package_names: requires that APT installs each package under its described name, and returns whether it
# does. APT treats a name that it does not know as a virtual package, as a regular expression, or as "NAME+".
need_exact_package_names() {
    simulated_packages=$(select_packages install "$package_changes") inexact_packages=''
    for missing_package in $missing_packages; do
        is_word "$missing_package" "$simulated_packages" || inexact_packages="$inexact_packages $missing_package"
    done
    if [ -z "$inexact_packages" ]; then return 0; fi
    reject_packages {{ fault("packages.inexact", names=v("${inexact_packages# }")) }} {{ m("packages.inexact_do") }} \
        "$(printf '%s\n' "$apt_output" | grep -e '^Note, selecting ' -e '^Selecting ' | head -n 5)"
    return 1
}

# need_local_package_files: requires that a medium has the file of each package that APT would take from it, and returns
# whether it has. `pvegen medium` copies Debian's complete indexes, but only some of the packages.
need_local_package_files() {
    if [ -z "$missing_packages" ] || ! is_managed_by_dpkg; then return 0; fi
    # shellcheck disable=SC2046 # one argument for each package
    query_apt --print-uris -y install $(print_apt_arguments "$missing_packages" "$unwanted_packages")
    absent_packages=$(printf '%s\n' "$apt_output" | list_missing_local_packages | paste -s -d ' ' -)
    if [ -z "$absent_packages" ]; then return 0; fi
    reject_packages {{ fault("packages.not_on_medium", names=v("$absent_packages")) }} {{ m("packages.not_on_medium_do", cluster=v("$cluster")) }}
    return 1
}

# need_no_unsafe_change: requires that each of $package_changes is known to be safe; see unsafe.awk above.
need_no_unsafe_change() {
    unsafe_changes=$(printf '%s\n' "$package_changes" | list_unsafe_changes)
    vital_packages=$(select_packages vital "$unsafe_changes")
    unnamed_packages=$(select_packages unnamed "$unsafe_changes")
    updated_packages=$(select_packages update "$unsafe_changes")
    loader_package=$(select_packages loader "$unsafe_changes")
    if [ -z "$vital_packages$unnamed_packages$updated_packages" ]; then
        # The upgrade of an ordinary package is safe unless a vital one depends on it.
        updated_packages=$(select_packages upgrade "$unsafe_changes")
        if are_packages_dispensable "$updated_packages"; then updated_packages=''; fi
    fi
    if [ -n "$vital_packages" ]; then
        reject_packages {{ fault("packages.vital", names=v("$vital_packages")) }} {{ m("packages.vital_do") }}
    elif [ -n "$loader_package" ]; then
        reject_packages {{ fault("packages.loader") }} {{ m("packages.loader_do") }}
    elif [ -n "$updated_packages" ]; then
        reject_packages {{ fault("packages.update", names=v("$updated_packages")) }} {{ m("packages.update_do", again=v("$again")) }}
    elif [ -n "$unnamed_packages" ]; then
        reject_packages {{ fault("packages.unnamed", names=v("$unnamed_packages")) }} {{ m("packages.unnamed_do") }}
    elif [ "$phase" = need ]; then
        point ok "$step: "{{ m("packages.safe") }}
    fi
}

# list_unsafe_changes <CHANGES: prints "REASON NAME" for each change that is not known to be safe.
list_unsafe_changes() {
    used_kernels=$({ uname -r && get_next_boot_pin && get_pinned_kernel; } | tr '\n' ' ')
    listed_changes=$(cat) is_loader_spare=0
    if printf '%s\n' "$listed_changes" 2>/dev/null | grep -q '^remove systemd-boot ' && is_systemd_boot_spare; then
        is_loader_spare=1
    fi
    # shellcheck disable=SC2046 # one argument for each package
    foreign_packages=$(list_foreign_packages $(printf '%s\n' "$listed_changes" | awk '$1 != "install" { print $2 }'))
    printf '%s\n' "$listed_changes" | awk -v Removable="$unwanted_packages" -v Kernels="$used_kernels" \
        -v Foreign="$foreign_packages" -v IsLoaderSpare="$is_loader_spare" "$awk_unsafe_packages" || echo 'vital ?'
}

# list_foreign_packages NAME...: prints "NAME:SOURCE-PACKAGE" for those that Proxmox does not maintain, on one line. ALT
# builds Proxmox VE itself, so nothing is known there.
list_foreign_packages() {
    if [ "$#" = 0 ]; then return 0; fi
    # shellcheck disable=SC2016 # a format of dpkg-query
    run_query dpkg-query -W -f '${Package}:${source:Package} ${Maintainer}\n' "$@" |
        awk '$1 ~ /^[a-z0-9+.-]+:[a-z0-9+.-]+$/ && NF > 1 && tolower(substr($0, length($1) + 1)) !~ /proxmox/ {
            printf "%s ", $1
        }'
}

# is_systemd_boot_spare: returns whether the node can do without the meta-package systemd-boot. From Proxmox VE 9 on,
# proxmox-boot-tool needs only its two parts (check_bootloader in PVE::CLI::pve8to9).
is_systemd_boot_spare() {
    if ! may_use_systemd_boot; then return 0; fi
    [ -f /etc/kernel/proxmox-boot-uuids ] && read_package pve-manager && ! package_older pve-manager 9 &&
        read_package systemd-boot-efi && read_package systemd-boot-tools
}

# may_use_systemd_boot: returns false only if it has not booted the node, and no EFI system partition of
# proxmox-boot-tool has it. That tool calls it "uefi", and its status has one line for each partition that it can read.
may_use_systemd_boot() {
    if [ ! -d /sys/firmware/efi ]; then return 1; fi
    if cat /sys/firmware/efi/efivars/LoaderInfo-* 2>/dev/null | tr -d '\000' | grep -a -q systemd-boot; then
        return 0
    fi
    if [ ! -f /etc/kernel/proxmox-boot-uuids ]; then return 1; fi
    grub_partitions=$(try_query proxmox-boot-tool status </dev/null |
        grep -v -E -e ' (uefi|systemd-boot) [(]' | grep -c -e 'configured with: grub ')
    [ "$grub_partitions" = 0 ] || [ "$grub_partitions" != "$(grep -c . /etc/kernel/proxmox-boot-uuids)" ]
}

# are_packages_dispensable "NAME...": returns whether APT could remove these packages and keep all vital ones.
are_packages_dispensable() {
    if [ -z "$1" ]; then return 0; fi
    # shellcheck disable=SC2086 # split into words
    simulate_apt remove $1 || return 1
    unsafe_removals=$(printf '%s\n' "$apt_output" | parse_apt_simulation | list_unsafe_changes)
    [ -z "$(select_packages vital "$unsafe_removals")$(select_packages loader "$unsafe_removals")" ]
}

# describe_pending_packages: prints the described changes in one line, without their dependencies.
describe_pending_packages() {
    pending_summary=${missing_packages:+install$missing_packages}
    if [ -n "$unwanted_packages" ]; then
        pending_summary="${pending_summary:+$pending_summary, }remove$unwanted_packages"
    fi
    printf '%s\n' "$pending_summary"
}

# format_package_changes: prints $package_changes as a diff, with the lines "-NAME OLD" and "+NAME NEW".
format_package_changes() {
    printf '%s\n' "${package_changes:-}" | awk '
        $1 == "remove" || $1 == "upgrade" { print "-" $2 ($3 == "-" ? "" : " (" $3 ")") }
        $1 == "install" || $1 == "upgrade" { print "+" $2 " (" $4 ")" }'
}

# describe_change_packages "INSTALL..." "REMOVE...": lists each package for a plan, which stays valid if only some of
# them are still needed.
describe_change_packages() {
    printf '%s\n' 'command apt-get' 'run apt-get install'
    print_change_difference
}
