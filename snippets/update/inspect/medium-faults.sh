# list_medium_faults MAJOR SIMULATION: prints lines for check_repositories about what a medium lacks. MAJOR is the
# wanted Proxmox VE version.
list_medium_faults() {
    if [ -n "$(say "$2" | list_changed_packages)" ] && list_source_entries | cut -f 5 | grep -q -E '^(file|copy):'; then
        missing_files=$(list_missing_packages | join_lines ' ')
        [ -z "$missing_files" ] || say "error the medium lacks these packages: $missing_files. $(advise_new_medium)"
    fi
    # Before an upgrade, the node's own repositories are those of the old release.
    if [ -n "$source_dir" ] && [ "$1" = "$(get_major_version)" ]; then
        omitted_sources=$(list_omitted_repositories | join_lines ', ')
        [ -z "$omitted_sources" ] || say "notice the medium omits these APT repositories: $omitted_sources"
    fi
}

advise_new_medium() {
    report_command="pvegen-bundle FILE update${source_dir:+ $source_dir}"
    [ -z "${PVEGEN_MARKERS:-}" ] || report_command="pvegen update --report $cluster.report"
    say "Get a new report with \"$report_command\", and then run: pvegen medium $cluster.report DIR"
}

# list_missing_packages: prints the packages of the update whose local file is absent or cut off. APT's simulation
# reads only the indexes.
list_missing_packages() {
    call_apt get -q --print-uris -y dist-upgrade 2>/dev/null | list_local_downloads |
        while read -r package_name package_size package_path; do
            [ "$(stat -L -c %s "$package_path" 2>/dev/null)" = "$package_size" ] || say "$package_name"
        done | sort -u
}

# list_local_downloads: reads the lines "'URI' FILE SIZE HASH" of --print-uris, and prints "PACKAGE SIZE PATH" for those
# in local repositories. APT encodes characters such as + and ~ in a URI.
list_local_downloads() {
    awk '
        BEGIN { for (n = 32; n < 256; n++) Character[sprintf("%02x", n)] = sprintf("%c", n) }
        sub(/^.(file|copy):\/+/, "/", $1) {
            sub(/.$/, "", $1)
            sub(/_.*/, "", $2)
            count = split($1, part, "%")
            path = part[1]
            for (n = 2; n <= count; n++) path = path Character[tolower(substr(part[n], 1, 2))] substr(part[n], 3)
            print $2, $3, path
        }'
}

# list_omitted_repositories: prints "FILE (SUITE COMPONENT...)" for each repository of this node that the medium lacks.
list_omitted_repositories() {
    {
        list_source_entries | classify_apt_sources "$suite"
        say ''
        source_dir='' list_source_entries | classify_apt_sources "$suite"
    } | awk -F '\t' '
{% include 'update/inspect/omitted-repositories.awk' %}
    '
}
