# --- The bundle's dates, and the cluster's records of the last applied ones. No node's clock is used
# A .sig file has the archive's signature, the line "pvegen-date 1 ARCHIVE-CHECKSUM TIME COMMIT", and that line's
# signature. The file COMMIT.txt in the archive has the unsigned line "pvegen-commit 1 TIME COMMIT [uncommitted]". The
# launcher is the command pvegen-bundle, which verifies a bundle and sets PVEGEN_BUNDLE.
{!# PVEGEN_BUNDLE is the archive's path. $overrides contains --take-back if the administrator allows an older
    bundle. #!}

# A record has one line, "TIME ORIGIN". An unsigned date has its own, so that it never blocks a signed bundle.
date_record=/etc/pve/pvegen-bundle
commit_record=/etc/pve/pvegen-bundle.commit
local_record_folder=/var/lib # has the records while /etc/pve may be unavailable
printed_mount_point=/usb     # the printed instructions unpack a copy, and leave the signature there
time_pattern='[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z'

# check_bundle_date: shows the date, and refuses to change nodes with an older bundle than the last applied one.
check_bundle_date() {
    signed_time='' date_notice='Warning: these scripts have no date, and may be old.'
    read_commit_date
    if find_signed_archive; then read_signed_date; fi
    print_wrapped "$date_notice"
    for checked_record in "$date_record" "$commit_record"; do
        if [ -e "$checked_record" ] && ! grep -q -E -e "^$time_pattern " "$checked_record"; then
            print_wrapped "Warning: $checked_record is damaged, so an old bundle is not recognized."
        fi
    done
    is_older_bundle || return 0
    this_date=$(print_own_date) last_date=$(print_last_date)
    date_notice=$(printf '%s\n' 'This bundle is older than the last applied one.' \
        "  This one:     $(format_time "${this_date%% *}") by ${this_date#* }" \
        "  Last applied: $(format_time "${last_date%% *}") by ${last_date#* }")
    if ! is_word "$call" 'check plan verify' && ! is_word --take-back "$overrides"; then
        refuse "$date_notice" "Use the newest bundle. To go back on purpose, or if a date was wrong, run:" \
            "  $(format_same_command) --take-back"
    fi
    print_wrapped "$date_notice"
}

# read_commit_date: sets $commit_date to "TIME commit ID", and $date_notice, if the bundle was made in a repository.
read_commit_date() {
    commit_date=''
    is_bundled COMMIT.txt || return 0
    (cd "$folder" && grep -e ' COMMIT[.]txt$' SHA256SUMS | sha256sum -c --status 2>/dev/null) ||
        refuse "The file COMMIT.txt in $folder is damaged or missing. Unpack the bundle again."
    commit_date=$(grep -x -E -e "pvegen-commit 1 $time_pattern [0-9a-f]+( uncommitted)?" "$folder/COMMIT.txt" |
        awk '{ print $3, "commit", substr($4, 1, 12) (NF > 4 ? " with uncommitted changes" : "") }')
    if [ -z "$commit_date" ]; then return 0; fi
    date_notice="Committed on $(format_time "${commit_date%% *}"), ${commit_date#* }. The date is not signed."
}

# find_signed_archive: sets $signed_archive to the archive with these scripts, and copies its signature to $results.
find_signed_archive() {
    if [ -n "${PVEGEN_BUNDLE:-}" ]; then
        # Every released launcher keeps its verified copies here.
        signed_archive=$folder/../.tar signature_file=$folder/../.sig
    else
        signed_archive=$(print_archive_in "$(print_bundle_folder)" || print_archive_in "$printed_mount_point") ||
            return 1
        signature_file=$signed_archive.sig
    fi
    [ -f "$signature_file" ] || return 1
    # An editor or a mail program may have changed the encoding, the line endings or the spacing.
    tr '\r' '\n' <"$signature_file" | tr -c -d '\n -~' | awk 'NF { $1 = $1; print }' >"$results/archive.sig"
}

# print_archive_in FOLDER: prints the path of its signed archive. Fails unless that has these scripts.
print_archive_in() {
    [ -f "$1/$cluster.tar.sig" ] && is_safe_for_report "$1" || return 1
    # A copy made with "cp *" lacks the settings for ShellCheck.
    tar -x -O -f "$1/$cluster.tar" "$cluster/SHA256SUMS" 2>/dev/null | grep -v -e ' [.]shellcheckrc$' |
        (cd "$folder" && sha256sum -c --status 2>/dev/null) || return 1
    printf '%s\n' "$1/$cluster.tar"
}

# read_signed_date: sets $signed_time, $signer and $date_notice if the signature has a date. It refuses a damaged one.
read_signed_date() {
    date_block=$(sed '1,/^-----END SSH SIGNATURE-----$/d' "$results/archive.sig")
    # Without the launcher, OpenSSH may be too old for signatures, or the file may remain from an earlier bundle.
    signing_key=$(print_signing_key "$results/archive.sig" <"$signed_archive") || return 0
    if [ "$(sed -n '/^-----END/,$p' "$results/archive.sig")" = '-----END SSH SIGNATURE-----' ]; then return 0; fi
    printf '%s\n' "$date_block" | head -n 1 >"$results/date"
    printf '%s\n' "$date_block" | sed 1d >"$results/date.sig"
    is_date_authentic ||
        refuse "The date in the bundle's .sig file is damaged, or belongs to another bundle. Copy both files again."
    read -r _ _ _ signed_time signed_commit <"$results/date"
    signer=$(grep -s -m 1 -e "^$signing_key " "/var/lib/pvegen/$cluster/bundle-signers" | cut -d ' ' -f 1,4-)
    signer=${signer:-$signing_key}
    case $signed_commit in
        uncommitted) date_notice="Signed on $(format_time "$signed_time"), with uncommitted changes." ;;
        *) date_notice="Signed on $(format_time "$signed_time"), commit $(printf '%.12s' "$signed_commit")." ;;
    esac
}

# is_date_authentic: returns whether the archive's signer has signed the date, and for this archive.
is_date_authentic() {
    archive_checksum=$(sha256sum <"$signed_archive" | cut -c 1-64)
    grep -q -x -E -e "pvegen-date 1 $archive_checksum $time_pattern [0-9a-z]+" "$results/date" || return 1
    [ "$(print_signing_key "$results/date.sig" <"$results/date")" = "$signing_key" ]
}

# print_signing_key SIGNATURE <DATA: prints the key's fingerprint. Fails unless the signature matches the data.
print_signing_key() {
    signature_verdict=$(ssh-keygen -Y check-novalidate -n pvegen-bundle -s "$1" 2>/dev/null) || return 1
    printf '%s\n' "${signature_verdict##* }"
}

# print_own_date: prints "TIME ORIGIN" for the signature, or else for the commit, if there is one.
print_own_date() {
    if [ -n "${signed_time:-}" ]; then
        printf '%s\n' "$signed_time $signer"
    elif [ -n "${commit_date:-}" ]; then
        printf '%s\n' "$commit_date"
    fi
}

# print_last_date: prints the record with which that date is compared. Bundles before 0.15.0 record only a signed one.
print_last_date() {
    if [ -z "$signed_time" ] && read_date_record "$commit_record"; then return 0; fi
    read_date_record "$date_record"
}

# read_date_record PATH: prints the later one of the cluster's record and its local copy. Fails if there is none.
read_date_record() {
    grep -s -h -m 1 -E -e "^$time_pattern " "$1" "$local_record_folder/${1##*/}" | sort | tail -n 1 | grep -e '^'
}

is_older_bundle() {
    own_date=$(print_own_date)
    [ -n "$own_date" ] || return 1
    print_last_date | awk -v time="${own_date%% *}" 'time < $1 { is_older = 1 } END { exit !is_older }'
}

# record_bundle_date: makes this bundle the last applied one. update applies nothing, so it only resets the records.
record_bundle_date() {
    recorded_date=$(print_own_date)
    if [ -z "$recorded_date" ]; then return 0; fi
    if is_older_bundle; then
        is_word --take-back "$overrides" || return 0
    elif [ "$call" != apply ]; then
        return 0
    fi
    if [ -n "$signed_time" ]; then write_date_record "$date_record" "$recorded_date"; fi
    # Uncommitted changes are newer than their commit, so their signature has the better date.
    case ${commit_date:-} in
        '' | *uncommitted*) write_date_record "$commit_record" "$recorded_date" ;;
        *) write_date_record "$commit_record" "$commit_date" ;;
    esac
}

# write_date_record PATH LINE: replaces a record. This node keeps a copy while /etc/pve lacks the line. A single node
# always does, because its bundles also run while /etc/pve is not mounted.
write_date_record() {
    local_record=$local_record_folder/${1##*/}
    # A file in the unmounted folder would keep pmxcfs from starting.
    if [ -L "${1%/*}/local" ] && replace_date_file "$1" "$2" && [ -n "$is_cluster" ]; then
        rm -f "$local_record"
    elif ! replace_date_file "$local_record" "$2"; then
        print_wrapped "Warning: cannot record the bundle's date in $local_record."
    fi
}

replace_date_file() {
    { printf '%s\n' "$2" >"$1.new" && mv -f "$1.new" "$1"; } 2>/dev/null
}

format_time() {
    printf '%s\n' "$1" | sed 's/T/ /; s/Z/ UTC/'
}
