# --- The plan. Its functions, and all that follow, write only to the temporary $work_dir.
{!# $state_dir exists once the installation has begun. $node and $address are this server's described name and
    address. print_marker prints a line for "pvegen apply". Exit status 2 means that the installation is pending. #!}

run_plan() {
    if [ -d "$state_dir" ]; then
        print_remaining_work | fold -s -w 76
    else
        create_work_dir
        prepare_installation
        print_plan
        print_marker plan "$(compute_plan_checksum)"
        if needs_rename; then print_marker rename "$(get_host_name)"; fi
    fi
    print_next_command
    exit 2
}

# create_work_dir: APT's unprivileged downloader must be able to enter it.
create_work_dir() {
    work_dir=$(mktemp -d /tmp/pvegen-install.XXXXXX) || exit 1
    trap 'end_queries "$?"; rm -rf "$work_dir"' EXIT
    trap 'exit 1' HUP INT PIPE TERM
    chmod 755 "$work_dir"
    mkdir -m 700 "$work_dir/state" || exit 1
}

# prepare_installation: makes all checks, and fills $work_dir/state as begin_installation describes.
prepare_installation() {
    require_supported_system
    records=$(list_network_records)
    obstacles=$(
        list_host_obstacles
        list_boot_obstacles
        list_network_obstacles
        list_nic_name_obstacles
        list_description_obstacles
    )
    [ -z "$obstacles" ] || refuse "$obstacles"
    say "$node" >"$work_dir/state/node" && list_wanted_packages >"$work_dir/state/packages" &&
        list_restorable_records >"$work_dir/state/network" || exit 1
    if ! needs_static_file; then list_route_targets >"$work_dir/state/routes"; fi
    stage_name_files
    stage_network_files
    stage_link_files
    stage_advertisement_settings
    stage_apt_files
    prepare_apt
    # shellcheck disable=SC2046 # package names
    simulate_installation $(cat "$work_dir/state/packages")
    require_space_for_packages
}

# stage_file PATH <CONTENT: adds a file to those that the installation writes.
stage_file() {
    mkdir -p "$work_dir/state/files${1%/*}" && cat >"$work_dir/state/files$1" && return 0
    fail "Cannot write to $work_dir. Free some space there."
}

# list_staged_files STATE-DIRECTORY: in this order, cloud-init is disabled before the files that it writes are changed.
list_staged_files() {
    find "$1/files" -type f -printf '/%P\n' | sort
}

print_plan() {
    {
        if needs_rename; then say "Rename the host from $(get_host_name) to $node."; fi
        say "Repository: $(print_described_source proxmox | sed -n 's/^URIs: //p')" "Signing key: $key_fingerprints"
        print_package_list Install install
        print_package_list Upgrade upgrade
        print_package_list Remove remove
    } | filter_messages | fold -s -w 76
    list_staged_files "$work_dir/state" | while read -r path; do print_file_change "$path"; done | hide_credentials
    say ''
    print_plan_notes | fold -s -w 76
}

# print_package_list TITLE install|upgrade|remove
print_package_list() {
    names=$(list_simulated "$2")
    [ -z "$names" ] || say '' "$1 ($(say "$names" | wc -l)): $(say "$names" | paste -s -d ' ' -)"
}

print_file_change() {
    if [ -L "$1" ]; then
        say '' "$1 (replaces a link)"
    elif [ ! -e "$1" ]; then
        say '' "$1 (new)"
    elif ! cmp -s "$1" "$work_dir/state/files$1"; then
        say '' "$1"
    fi
    [ "${1##*.}" != gpg ] || return 0
    # Removed comments are omitted, because generated files have dozens.
    diff -N -U 0 "$1" "$work_dir/state/files$1" | sed -n '/^-#/d; 3,$s/^[-+]/  & /p'
}

print_plan_notes() {
    if needs_static_file; then
        say "The running network becomes static. The address $address must be reserved for this server."
    fi
    if uses_networkd; then say 'systemd-networkd is masked.'; fi
    describe_nic_name_changes
    describe_advertisement_changes
    if has_blocked_root_keys; then say "The keys that cloud-init has blocked are deleted from $root_keys."; fi
    if installs_postfix "$work_dir/state"; then say 'Postfix listens only on loopback.'; fi
{% if has_firewall %}
    say 'The ports 111, 3128 and 8006 are open to everyone until the step "firewall" is applied.'
{% else %}
    say 'The ports 111, 3128 and 8006 are open to everyone, and stay so until you enable a [firewall].'
{% endif %}
    say 'One reboot.'
    describe_boot_changes
    say "The installation cannot be rolled back. The original files are kept in $backup_dir."
}

compute_plan_checksum() {
    { print_plan && cat "$0"; } | sha256sum | cut -d ' ' -f 1
}

print_remaining_work() {
    case $(get_due_action) in
        apply) say 'Finish the installation that has already begun.' 'One reboot.' "$(describe_boot_changes)" ;;
        reboot) say "$(print_reboot_reason)" 'One reboot.' "$(describe_boot_changes)" ;;
        *) say "Confirm the installation, and keep the running kernel $(uname -r)." ;;
    esac
}
