# list_medium_faults MAJOR SIMULATION: prints lines for check_repositories about what a medium lacks. MAJOR is the
# wanted Proxmox VE version.
list_medium_faults() {
    if [ -n "$(say "$2" | list_changed_packages)" ] && list_source_entries | cut -f 5 | grep -q -E '^(file|copy):'; then
        missing_files=$(call_apt get -q --print-uris -y dist-upgrade 2>/dev/null | list_missing_local_packages |
            join_lines ' ')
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
