# --- The repositories of an installation. An air-gapped node still has those of its installer, and cannot reach them.
# A source's record has these fields, with tabs: FIRST-LINE LAST-LINE TYPES URIS SUITES COMPONENTS.
{!# Repositories are disabled only in a temporary copy of APT's configuration. read_package_lists runs once for the
    requirements, and again before apply installs. A medium is "on trial" while APT simulates with --medium alone. #!}

# read_package_lists "DESCRIBED...": downloads the lists of all repositories, or else of the described ones, and returns
# whether that has worked. DESCRIBED are URIs and source files. $skipped_sources then names the other repositories.
read_package_lists() {
    if [ -n "${skipped_sources:-}" ]; then
        # apply does not wait for the same timeouts a second time. Its earlier steps may have left nothing to skip.
        skipped_sources=$(disable_undescribed_sources "$1")
        if update_apt_lists; then return 0; fi
    else
        if update_apt_lists; then return 0; fi
        # With a described subscription, this function asks for the key that APT's errors in $actual call for.
        if "${subscription_requester:-false}" "$actual"; then return 1; fi
        skipped_errors=$actual
        if [ -n "$1" ] && skipped_sources=$(disable_undescribed_sources "$1") && [ -n "$skipped_sources" ]; then
            if update_apt_lists; then return 0; fi
        fi
    fi
    lists_advice={{ m("packages.no_lists_do") }}
    reject_packages {{ fault("packages.no_lists") }} "$(print_apt_advice "$actual" "$lists_advice")" "$actual"
    return 1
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
        reject_packages {{ fault("packages.not_offered") }} {{ m("packages.not_offered_do", names=v("$skipped_sources")) }} \
            "$actual$line_break$skipped_errors"
    fi
}
