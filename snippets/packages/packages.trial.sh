# --- Testing the repository of want_source with APT. A mirror of Debian may lack optional parts: the suite "-updates",
# and the components other than "main". For example, a snapshot of proxmox-offline-mirror has one suite and some of its
# components (create_snapshot in mirror.rs). Our source file omits what its mirror lacks, and still counts as described.
{!# want_source has set $repository_kind, $source_own (our file), $source_text (its content and an "x"), $source_uri
    and $source_release. APT runs on temporary lists, with the files that remember_apt_file was given. #!}

# adopt_written_source: returns whether our file has the repository, and removes from $source_text what that file omits.
adopt_written_source() {
    updates_suite=$(get_updates_suite) other_components=$(list_other_components)
    for omitted_parts in '' "$updates_suite" "$other_components" "$updates_suite $other_components"; do
        written_text=$(print_source_without "$omitted_parts")
        if has_source_content "$source_own" "${written_text%x}"; then
            source_text=$written_text
            return 0
        fi
    done
    return 1
}

# get_updates_suite: prints the suite "-updates" of $source_text, if it has one.
get_updates_suite() {
    if is_word "$source_release-updates" "$(get_source_field 5)"; then printf '%s\n' "$source_release-updates"; fi
}

# list_other_components: prints the components that follow "main" in $source_text.
list_other_components() {
    get_source_field 6 | sed -n 's/^main //p'
}

# print_source_without "PART...": prints $source_text without these suites and components. In the one-line format, a
# suite has a line of its own.
print_source_without() {
    printf '%s' "${source_text%x}" | awk -v omitted=" $1 " '
        {
            kept = $1
            for (i = 2; i <= NF; i++) {
                if (!index(omitted, " " $i " ")) kept = kept " " $i
                else if ($1 == "deb" && $i ~ /-updates$/) next
            }
            print kept
        }
        END { printf "x" }'
}

{!# If a subscription is described, $subscription_requester names a function that succeeds if it has requested the
    key. #!}
# need_new_source: requires that "apt-get update" works with the repository, whose file is to be written.
need_new_source() {
    case $source_uri in
        https://enterprise.*)
            if "${subscription_requester:-false}" "$source_uri"; then return 0; fi
            need {{ check("packages.key", uri=v("$source_uri")) }} {{ m("packages.key_do") }} has_subscription
            ;;
        *)
            source_command=$(print_source_command)
            need_apt_download {{ check("packages.answers", uri=v("$source_uri")) }} {{ m("packages.answers_do", command=v("$source_command")) }} \
                try_source "$apt_idle_seconds"
            ;;
    esac
}

# print_source_command: prints a command with which the administrator can look for the repository.
print_source_command() {
    first_suite=$(get_source_field 5 | cut -d ' ' -f 1)
    case $packages_by:$source_uri in
        *:file:*) printf 'ls %s\n' "/${source_uri#*:/}" | tr -s / ;;
        dpkg:*) printf 'curl -I %s\n' "$source_uri/dists/$first_suite/InRelease" ;;
        *) printf 'curl -I %s\n' "$source_uri/$first_suite/base/release" ;;
    esac
}

# retry_unread_source: tests the written file again if APT has never read it completely, because it may name a part
# that the mirror lacks. A mirror that is off is no fault here, so the test is short.
retry_unread_source() {
    if [ -z "$(get_updates_suite)$(list_other_components)" ] || has_lists_of_source; then return 0; fi
    try_source 15
}

# has_lists_of_source: returns whether the node's own APT has a list for each suite in our file.
has_lists_of_source() {
    source_indexes=$(apt-get -o "Dir::Etc::SourceList=$source_own" -o Dir::Etc::SourceParts=/dev/null \
        -o Debug::NoLocking=true --print-uris update 2>/dev/null </dev/null)
    [ -z "$(printf '%s\n' "$source_indexes" | list_missing_release_files /var/lib/apt/lists)" ]
}

# try_source IDLE-SECONDS: returns whether APT can read the repository, if necessary without some optional parts. It
# then adds a line "KIND PART..." to $absent_source_parts. Otherwise $actual has APT's errors.
try_source() {
    announce_progress {{ m("packages.reading") }}
    absent_parts=''
    open_apt_lists
    while true; do
        tried_text=$(print_source_without "$absent_parts")
        use_only_apt_source "$source_own" "${tried_text%x}"
        if update_apt_lists "$1"; then break; fi
        absent_part=$(find_absent_part)
        if [ -z "$absent_part" ] || is_word "$absent_part" "$absent_parts"; then
            close_apt_lists
            return 1
        fi
        absent_parts=${absent_parts:+$absent_parts }$absent_part
    done
    close_apt_lists
    absent_source_parts=${absent_source_parts:-}$line_break"$repository_kind $absent_parts"
}

# find_absent_part: prints an optional part that $apt_output reports as not found. For any other error of a server, APT
# does not say that the Release file is missing (pkgAcqMetaClearSig::Failed).
find_absent_part() {
    for optional_part in $(get_updates_suite) $(list_other_components); do
        if printf '%s\n' "$apt_output" 2>/dev/null | grep -q -E \
            -e "^E: The repository .* $optional_part Release. does not have a Release file" \
            -e "^E: Failed to fetch [^ ]*/dists/[^ ]*/$optional_part/[^ ]*  (404 |File not found)"; then
            printf '%s\n' "$optional_part"
            return 0
        fi
    done
}

# omit_absent_parts: removes from $source_text what try_source has not found, and reports that.
omit_absent_parts() {
    absent_parts=$(printf '%s\n' "${absent_source_parts:-}" | select_value "$repository_kind")
    if [ -z "$absent_parts" ]; then return 0; fi
    source_text=$(print_source_without "$absent_parts")
    if [ "$phase" = want ]; then note "also: "{{ m("packages.omitted", uri=v("$source_uri"), names=v("$absent_parts")) }}; fi
}
