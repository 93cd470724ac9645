# --- The repositories of an installation. An air-gapped node still has those of its installer, and cannot reach them.
# A source's record has these fields, with tabs: FIRST-LINE LAST-LINE TYPES URIS SUITES COMPONENTS.
{!# Repositories are disabled only in a temporary copy of APT's configuration. read_package_lists runs once for the
    requirements, and again before apply installs. A medium is "on trial" while APT simulates with --medium alone. #!}

# read_package_lists "DESCRIBED...": downloads the lists of the described repositories, and returns whether that has
# worked. DESCRIBED are URIs and source files; without any, all repositories count. It then adds the other repositories.
# If that fails, $skipped_sources names them.
read_package_lists() {
    if is_refused_for_download; then return 1; fi
    announce_progress {{ m("packages.reading") }}
    other_sources=''
    if [ -n "$1" ]; then other_sources=$(disable_undescribed_sources "$1"); fi
    if ! update_package_lists; then
        request_key_for_lists || reject_unread_lists
        return 1
    fi
    # apply does not wait for the same timeouts a second time. Its earlier steps may have left nothing to skip.
    if [ -z "$other_sources" ] || [ -n "${skipped_sources:-}" ]; then
        skipped_sources=$other_sources
        return 0
    fi

    restore_apt_sources
    if update_package_lists; then return 0; fi
    if request_key_for_lists; then return 1; fi
    skipped_errors=$actual
    skipped_sources=$other_sources
    disable_undescribed_sources "$1" >/dev/null || reject_unread_lists
}

# reject_unread_lists: reports that the download has failed with the errors in $actual, and fails.
reject_unread_lists() {
    lists_advice={{ m("packages.no_lists_do") }}
    reject_packages {{ fault("packages.no_lists") }} "$(print_apt_advice "$actual" "$lists_advice")" "$actual"
    return 1
}

# update_package_lists: downloads the lists for an installation, which needs no translations.
update_package_lists() {
    update_apt_lists "$apt_idle_seconds" -o Acquire::Languages=none
}

# request_key_for_lists: asks for the key of a described subscription, if APT's errors in $actual call for it. Returns
# whether it has asked.
request_key_for_lists() {
    "${subscription_requester:-false}" "$actual"
}

# select_undescribed_sources "DESCRIBED..." <RECORDS: prints the records of read_apt_sources without a described URI.
select_undescribed_sources() {
    described=$1 awk -F '\t' '
        function normalize(uri) {
            sub(/^file:\/+/, "file:/", uri)
            sub(/\/+$/, "", uri)
            return uri
        }
        # See insert_proxmox_domain for these placeholders.
        function insert_placeholder(uri) {
            sub(/:\/\/download[.][^\/]*/, "://PROXMOX-DOWNLOAD", uri)
            sub(/:\/\/enterprise[.][^\/]*/, "://PROXMOX-ENTERPRISE", uri)
            return uri
        }
        BEGIN { for (i = split(ENVIRON["described"], uris, " "); i > 0; i--) is_described[normalize(uris[i])] }
        {
            for (i = split($4, uris, " "); i > 0; i--) {
                address = normalize(uris[i])
                if ((address in is_described) || (insert_placeholder(address) in is_described)) next
            }
            print
        }'
}

# name_source_servers <RECORDS: prints the servers of these records on one line. The rest of a URI may be secret.
name_source_servers() {
    cut -f 4 | tr ' ' '\n' | sed 's,.*@,,; s,^[a-z+]*://\([^/]\),\1,; s,[:/?].*,,' | sort -u | paste -s -d ' ' -
}

# reject_impossible_packages: reports that APT's simulation has failed with the errors in $actual.
reject_impossible_packages() {
    if is_medium_on_trial; then
        reject_medium "$actual"
    elif [ -z "${skipped_sources:-}" ]; then
        reject_packages {{ fault("packages.impossible") }} {{ m("packages.impossible_do") }} "$actual"
    else
        offer_advice={{ m("packages.not_offered_do", names=v("$skipped_sources")) }}
        reject_packages {{ fault("packages.not_offered") }} "$(print_apt_advice "$skipped_errors" "$offer_advice")" \
            "$actual$line_break$skipped_errors"
    fi
}
