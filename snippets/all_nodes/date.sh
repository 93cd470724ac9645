# --- The bundle's signed date, and the cluster's record of the last applied one. No node's clock is used
# A .sig file has the archive's signature, the line "pvegen-date 1 ARCHIVE-CHECKSUM TIME COMMIT", and that line's
# signature. The launcher is the command pvegen-bundle, which verifies a bundle and sets PVEGEN_BUNDLE.
{!# PVEGEN_BUNDLE is the archive's path. $overrides contains --take-back if the administrator allows an older
    bundle. #!}

date_record=/etc/pve/pvegen-bundle
printed_mount_point=/usb # the printed instructions unpack a copy, and leave the signature there
time_pattern='[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z'

# check_bundle_date: shows the date, and refuses to change nodes with an older bundle than the last applied one.
check_bundle_date() {
    signed_time='' date_notice='Warning: these scripts have no signed date, and may be old.'
    if find_signed_archive; then read_signed_date; fi
    print_wrapped "$date_notice"
    if [ -e "$date_record" ] && [ -z "$(read_date_record)" ]; then
        print_wrapped "Warning: $date_record is damaged, so an old bundle is not recognized."
    fi
    is_older_bundle || return 0
    last_signing=$(read_date_record)
    date_notice=$(printf '%s\n' 'This bundle was signed before the last applied one.' \
        "  This one:     $(format_time "$signed_time") by $signer" \
        "  Last applied: $(format_time "${last_signing%% *}") by ${last_signing#* }")
    if ! is_word "$call" 'check plan verify' && ! is_word --take-back "$overrides"; then
        refuse "$date_notice" "Use the newest bundle. To go back on purpose, or if a signer's clock was wrong, run:" \
            "  $(format_same_command) --take-back"
    fi
    print_wrapped "$date_notice"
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
    tar -x -O -f "$1/$cluster.tar" "$cluster/SHA256SUMS" 2>/dev/null |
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

# read_date_record: prints "TIME SIGNER" of the last applied bundle, if there is one.
read_date_record() {
    grep -s -m 1 -E -e "^$time_pattern " "$date_record"
}

is_older_bundle() {
    [ -n "$signed_time" ] || return 1
    read_date_record | awk -v time="$signed_time" 'time < $1 { is_older = 1 } END { exit !is_older }'
}

# record_bundle_date: makes this bundle the last applied one. update applies nothing, so it only resets the record.
record_bundle_date() {
    if [ -z "${signed_time:-}" ]; then return 0; fi
    if is_older_bundle; then
        is_word --take-back "$overrides" || return 0
    elif [ "$call" != apply ]; then
        return 0
    fi
    write_date_record 2>/dev/null ||
        print_wrapped "Warning: cannot record the bundle's date. Repeat this command when /etc/pve is writable."
}

write_date_record() {
    # A file in the unmounted folder would keep pmxcfs from starting.
    [ -L "${date_record%/*}/local" ] || return 1
    printf '%s\n' "$signed_time $signer" >"$date_record.new" && mv -f "$date_record.new" "$date_record"
}

format_time() {
    printf '%s\n' "$1" | sed 's/T/ /; s/Z/ UTC/'
}
