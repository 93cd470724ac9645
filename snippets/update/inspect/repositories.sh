{!# SIMULATION is the output of "apt-get -s dist-upgrade". $oldest_major is the lowest described Proxmox VE version,
    $suite its OS release, and $previous_suite the release before. The folder $staged_sources exists during a major
    upgrade. A source entry has tabs between the fields FILE FIRST-LINE LAST-LINE TYPE URI SUITE COMPONENTS. #!}
# check_repositories SIMULATION: prints "error TEXT" for each reason why APT's simulated update must not be installed,
# and "notice TEXT" for the updates that it misses. list_repository_faults prints lines of these kinds:
#   error TEXT    the update would mix releases
#   gap TEXT      a part of the system gets no updates. A partial medium is allowed, except for an upgrade
#   notice TEXT   anything else that the administrator should know
check_repositories() {
    wanted_major=$(get_offered_major "$1")
    if [ -d "$staged_sources" ] && [ "$wanted_major" -lt "$oldest_major" ]; then
        wanted_major=$oldest_major
    fi
    gap_kind=notice
    [ "$wanted_major" = "$(get_major_version)" ] || gap_kind=error
    { list_repository_faults "$wanted_major" "$1"; describe_ceph_upgrade "$1"; } |
        sed "s/^gap /$gap_kind /" | hide_credentials
}

# get_offered_major SIMULATION: prints the Proxmox VE major version that the node has after this update.
get_offered_major() {
    say "$1" | sed -n 's/^Inst pve-manager [^(]*(\([0-9]*\)[.].*/\1/p' | grep . || get_major_version
}

# get_suite_of MAJOR: prints the OS release of this Proxmox VE version; nothing if the script does not know it.
get_suite_of() {
    if is_described_major "$1"; then
        say "$suite"
    elif [ "$1" -eq $((oldest_major - 1)) ]; then
        say "$previous_suite"
    fi
}

# list_source_entries [DIRECTORY]: prints the records of list_apt_entries, by default for this run's sources.
list_source_entries() {
    source_folder=${1:-$(get_other_sources)}
    if [ -n "$source_folder" ]; then
        set -- "$source_folder"/*.list "$source_folder"/*.sources
    else
        set -- /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources
    fi
    for source_path; do
        [ ! -f "$source_path" ] || list_apt_entries "$source_path" "$source_path"
    done
}

# find_source_files URL: prints the APT source files that use this URL, given without its scheme.
find_source_files() {
    list_source_entries | cut -f 1,5 | grep -F -e "$1" | cut -f 1 | sort -u
}

# describe_ceph_upgrade SIMULATION: prints a line for check_repositories if the update changes the release of Ceph's
# daemons. They do not start more than two releases after the one that the cluster requires (can_upgrade_from in
# ceph_releases.cc). The number of a release is the position of its initial in the alphabet.
describe_ceph_upgrade() {
    has_ceph || return 0
    # APT prints "Inst PACKAGE [OLD-VERSION] (NEW-VERSION ...)". A version may start with an epoch.
    # shellcheck disable=SC2046 # the old and the new release
    set -- $(say "$1" | awk '$1 == "Inst" && $2 ~ /^ceph-(mon|osd)$/ && $3 ~ /^\[/ {
        for (n = 3; n <= 4; n++) {
            sub(/^.([0-9]+:)?/, "", $n)
            sub(/[^0-9].*/, "", $n)
        }
        if ($3 != $4) print $3, $4
    }')
    [ $# -gt 0 ] || return 0
    old_ceph=$1 new_ceph=$2
    required_ceph=$(list_osd_map | select_value release |
        awk '/^[l-z]/ && $0 != "unknown" { print index("abcdefghijklmnopqrstuvwxyz", substr($0, 1, 1)) }')
    if [ "$new_ceph" -lt "$old_ceph" ]; then
        say "error the update would downgrade Ceph from $old_ceph to $new_ceph. Enable a repository with Ceph $old_ceph"
    elif [ $((new_ceph - old_ceph)) -gt 2 ]; then
        ceph_advice="First upgrade it to $((old_ceph + 2))"
        say "error Ceph would not start after an upgrade from $old_ceph to $new_ceph. $ceph_advice"
    elif [ $((new_ceph - ${required_ceph:-$old_ceph})) -gt 2 ]; then
        ceph_advice='Run: ceph osd require-osd-release NAME'
        say "error Ceph $new_ceph would not start, as the upgrade to $old_ceph is unfinished. $ceph_advice"
    else
        say "notice this upgrades Ceph from $old_ceph to $new_ceph"
    fi
}
