# One medium is carried from node to node. Each node records "MEDIUM-ID MAJOR KIND TEXT" whenever it reads its state
# with the medium, and answers from that record while the medium is elsewhere. KIND is that of describe_packages.
# $source_dir is the medium's directory. With the action "due", another node asks this one about $wanted_medium.
{!# A medium is a folder with APT repositories for air-gapped nodes, and its ID a checksum of their indexes. MAJOR
    is the installed Proxmox VE version; below $oldest_major, the node needs the upgrade from $previous_suite to
    $suite. The folder $staged_sources exists during that upgrade. The note "downloaded DIRECTORY" is a line in the
    update's lock file. #!}
medium_record=/var/lib/pvegen-update.medium medium_id=''

# select_medium: sets $medium_id, and refuses if the action needs a medium that is not mounted.
select_medium() {
    if ! has_medium_sources && noted_medium=$(find_noted_medium); then
        source_dir=$noted_medium
    fi
    [ -n "$source_dir" ] || return 0
    if has_medium_sources; then
        medium_id=$(identify_medium)
    elif [ -n "$noted_medium" ]; then
        read -r medium_id _ <"$medium_record"
    elif [ "$action" = due ]; then
        medium_id=$wanted_medium
    else
        refuse "$source_dir contains no APT source files (*.list, *.sources). Is the medium mounted? Is it complete?"
    fi
}

# find_noted_medium: prints the medium of this node's unfinished update, if the action can do without its packages.
find_noted_medium() {
    case $action in status | reboot | back) ;; *) return 1 ;; esac
    [ -s "$medium_record" ] || return 1
    wait_for 60 'pve-cluster to start' list_nodes
    list_notes downloaded | tail -n 1 | grep '^/'
}

# has_source_files DIRECTORY...: a mount point also exists while nothing is mounted on it.
has_source_files() {
    [ -n "$(find -H "$@" -maxdepth 1 -name '*.list' -o -name '*.sources' 2>/dev/null)" ]
}

has_medium_sources() {
    [ -n "$source_dir" ] && has_source_files "$source_dir" "$source_dir/$previous_suite" "$source_dir/$suite"
}

# get_medium_sources: prints the directory with the sources that are due. A medium can have one for each release,
# and below that one for each node with further repositories.
get_medium_sources() (
    if has_source_files "$source_dir"; then
        folder=$source_dir
    elif [ "$(get_major_version)" -lt "$oldest_major" ] && [ ! -d "$staged_sources" ]; then
        folder=$source_dir/$previous_suite
    else
        folder=$source_dir/$suite
    fi
    if has_source_files "$folder" && has_source_files "$folder/nodes/$here"; then folder=$folder/nodes/$here; fi
    say "$folder"
)

# lacks_medium: whether this run is for a medium, and this node has none, or it was replaced during the run.
lacks_medium() {
    [ -n "$source_dir" ] || return 1
    has_medium_sources || return 0
    [ -n "$medium_id" ] && [ "$medium_id" != "$(identify_medium)" ]
}

# describe_other_medium: prints a notice if this node answers from its own medium, which may be an outdated copy.
describe_other_medium() {
    [ "${wanted_medium:-$medium_id}" = "$medium_id" ] || say '; it has a different medium mounted'
}

# identify_medium: prints a checksum that changes with any package, or "unknown" unless all repositories are on it.
identify_medium() (
    checksums=$(
        for folder in "$source_dir" "$source_dir/$previous_suite" "$source_dir/$suite" "$source_dir/$suite"/nodes/*; do
            list_source_entries "$folder"
        done | print_index_checksums
    ) || checksums=''
    if [ -n "$checksums" ]; then say "$checksums" | sort | sha256sum | cut -c -64; else say unknown; fi
)

# print_index_checksums <ENTRIES: covers Debian's layout, a flat repository and ALT's layout. Fails without an index.
print_index_checksums() (
    cut -f 5-7 | sort -u | while IFS=$(printf '\t') read -r uri suites components; do
        for name in $suites; do
            root=/${uri#*:/}
            sha256sum "$root/dists/$name"/*Release "$root/$name"/Packages* "$root/$name/base/release" 2>/dev/null |
                awk -v components="$components" '{ print $1, components } END { exit !NR }' || exit 1
        done
    done
)

{!# The kind "-" means up to date. classify_updates gets an empty simulation, the recorded notices (after the first
    semicolon) and no errors, so it finds out again whether a reboot is due. #!}
# describe_without_medium: does the work of describe_packages from the record. Only a finished installation counts.
describe_without_medium() {
    installed_major=$(get_major_version)
    recorded_state=$(sed -n "s/^$medium_id $installed_major //p" "$medium_record" 2>/dev/null)
{% if kernel_pins %}
    [ -z "$(find_missing_series_package)" ] || recorded_state=''
{% endif %}
    case ${recorded_state%% *} in
        - | reboot | reboot-first) classify_updates '' "$(say "$recorded_state" | sed -n 's/^[^;]*; //p')" '' ;;
        upgrade) say "$recorded_state" ;;
        *)
            medium_kind=medium
            [ "$installed_major" -ge "$oldest_major" ] || medium_kind='medium-first'
            say "$medium_kind has Proxmox VE $installed_major, and needs the medium"
            ;;
    esac
}
