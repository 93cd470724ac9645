# ---------------------------------------------------------------------------
# Further APT repositories with their keys, and further components of the base system. Each has a file of its own.
# A CONTENT ends in an extra "x", which protects its final newlines. $lacking_components has a line
# "PATH FIRST-LINE LAST-LINE SUITE COMPONENT..." for each existing entry that must be copied to add these components.
# CHAPTER repositories {{ digest }}
{!# "Future" files are APT's files as they are after this run; remember_apt_file records their contents.
    open_apt_lists copies them to $apt_dir, where query_apt runs apt-get and sets $apt_output. $medium_dir is the
    offline package medium of --medium. #!}

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_lacking_components={{ awk("packages/components") }}

# want_repository_file PATH [RELEASE] <<END: ensures that the source file or signing key has this content.
want_repository_file() {
    repository_text=$(cat && printf x) || repository_text=''
    # The upgrade to Proxmox VE 9 changes the format, and update.sh edits the old file, so undo_paths would keep it.
    case $1 in *.sources) if is_there "${1%.*}.list"; then want_absent "${1%.*}.list"; fi ;; *) ;; esac
    want_further_sources "$1" "$repository_text"
    case $1 in *.asc) return 0 ;; *) ;; esac
    if [ -n "${2:-}" ]; then expect_repository "$2" "$1" "${repository_text%x}"; fi
}

# want_further_sources PATH CONTENT: ensures that the file has this content. If it changes, its name without the suffix,
# which a source file shares with its key, is added to $untested_repositories.
want_further_sources() {
    repository_name=${1##*/}
    has_source_content "$1" "${2%x}" || untested_repositories="${untested_repositories:-} ${repository_name%.*}"
    case $1 in
        *.asc) remember_apt_file "$1" printf %s "${2%x}" && want_content "$1" "$2" 644 ;;
        *) want_sources "$1" "$2" ;;
    esac
}

# want_components SUITE SECURITY-SUITE "COMPONENT..." BACKPORTS-SUITE [MIRROR]: ensures that the repositories of the
# base system offer these components, and the backports unless that suite is empty. MIRROR is the described one.
want_components() {
    base_mirrors=$(list_base_sources | classify_apt_sources "$1" "${5:-}" |
        awk -F '\t' '$8 == "system" { printf "%s ", $5 }')
    if ! lacking_components=$(list_base_sources | find_lacking_components "$@"); then
        if [ "$phase" = need ]; then need_failed {{ fault("packages.no_system") }} {{ m("packages.no_system_do") }}; fi
        return 0
    fi
    # APT rejects two entries for one repository with different options, so each is a copy, in the same format.
    for components_file in /etc/apt/sources.list.d/pvegen-components.list /etc/apt/sources.list.d/pvegen-components.sources; do
        components_text=$(print_component_entries "${components_file##*.}" && printf x) || components_text=''
        if [ "$components_text" != x ]; then
            want_further_sources "$components_file" "$components_text"
        elif is_there "$components_file"; then
            want_absent "$components_file"
        fi
    done
    if is_verifying && is_managed_by_dpkg; then
        expect_components "$@"
    elif [ -z "$lacking_components" ] && [ "$phase" = want ]; then
        same {{ m("packages.has_components") }}
    fi
}

# find_lacking_components SUITE SECURITY-SUITE "COMPONENT..." BACKPORTS-SUITE <ENTRIES: see components.awk above.
# $base_mirrors has the URIs of the base system, because the entries that APT lists do not name their files.
find_lacking_components() {
    classify_apt_sources "$1" "$base_mirrors" |
        awk -v Release="$1" -v Security="$2" -v Components="$3" -v Backports="$4" "$awk_lacking_components"
}

# expect_components SUITE SECURITY-SUITE "COMPONENT..." BACKPORTS-SUITE: fails unless APT uses all of these.
expect_components() {
    if unused_components=$(list_apt_indexes | find_lacking_components "$@") && [ -z "$unused_components" ]; then
        same {{ m("packages.has_components") }}
    else
        failed {{ fault("packages.unused_components") }} found "$(printf '%s\n' "$unused_components" | cut -d ' ' -f 4-)" \
            help {{ m("packages.unused_do") }}
    fi
}

# list_base_sources: prints the path and the record of each enabled entry that is not from this step.
list_base_sources() {
    for base_file in $(list_future_apt_files); do
        case $base_file in
            */pvegen-repository-* | */pvegen-components.*) continue ;;
            /etc/apt/sources.list | /etc/apt/sources.list.d/*.list | /etc/apt/sources.list.d/*.sources) ;;
            *) continue ;;
        esac
        read_future_apt_file "$base_file" | list_apt_entries "$base_file"
    done
}

# print_component_entries list|sources: prints the entries of this format that add $lacking_components.
print_component_entries() {
    printf '%s\n' "$lacking_components" | while read -r copied_file copied_first copied_last copied_suite copied_components; do
        if [ "${copied_file##*.}" != "$1" ]; then continue; fi
        read_future_apt_file "$copied_file" | sed -n "$copied_first,${copied_last}p" |
            change_apt_source "$copied_file" "$copied_suite" "$copied_components" || exit 1
    done
}

# need_usable_repositories: requires that APT accepts all sources after the changes, and can read the new ones.
# It contacts the repositories only if a file or a key changes.
need_usable_repositories() {
    if ! is_testing_changes || [ -z "${untested_repositories:-}" ]; then return 0; fi
    need_apt_download {{ check("packages.usable") }} {{ m("packages.usable_do") }} can_read_new_repositories
}

# can_read_new_repositories: returns whether APT accepts all future sources, and can read those that change.
can_read_new_repositories() {
    open_apt_lists
    query_apt --print-uris update && { can_read_repositories_on_medium || can_download_new_lists; }
    set -- "$?"
    close_apt_lists
    return "$1"
}

# can_download_new_lists: returns whether APT can read the changing repositories at their own addresses.
can_download_new_lists() {
    if [ -n "${medium_dir:-}" ]; then restore_apt_sources; fi
    announce_progress {{ m("packages.reading") }}
    limit_apt_sources "$untested_repositories" && update_apt_lists "$apt_idle_seconds" || return 1
    # A component that the repository lacks is only a warning (pkgAcqMetaClearSig::QueueIndexes).
    ! printf '%s\n' "$apt_output" 2>/dev/null | grep -q -e '^W: Skipping acquire .* component'
}

# can_read_repositories_on_medium: returns whether the medium has them, signed with the described keys.
can_read_repositories_on_medium() {
    [ -n "${medium_dir:-}" ] && read_medium_lists || return 1
    # The name of a repository is that of its key file.
    medium_words=$(sed 's,signed-by=[^ ]*/,,; s/[.]asc]//' "$apt_dir/medium.list" | tr '\n' ' ')
    for wanted_word in $untested_repositories $(printf '%s\n' "${lacking_components:-}" | cut -d ' ' -f 4-); do
        is_word "$wanted_word" "pvegen-components $medium_words" || return 1
    done
}
