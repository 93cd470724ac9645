# --- Writing authorized_keys files

# remove_keys_of OWNER FINGERPRINT|all PATH: removes each line with this key, or with any key, from the file.
remove_keys_of() {
    old_keys=$(print_key_file_of "$1" "$3") || return 1
    new_keys=$(print_without_key "$2" "$old_keys") || return 1
    if [ "$new_keys" = "$old_keys" ]; then return 0; fi
    write_key_file_of "$1" "$new_keys" "$3"
}

# replace_key_lines OWNER FINGERPRINT LINES ENTRY: records the key's lines in the main file, and replaces them.
replace_key_lines() {
    old_keys=$(print_key_file_of "$1") || return 1
    new_keys=$(print_without_key "$2" "$old_keys") || return 1
    record_entry "$4" "$(encode_key_lines "$1" "$2")"
    write_key_file_of "$1" "${new_keys:+$new_keys$line_break}$3" "$(get_key_file "$1")"
}

# write_key_file_of OWNER TEXT PATH: replaces the file atomically. Proxmox VE does the same with the cluster's, and
# takes no lock (ssh_merge_keys in PVE/Cluster/Setup.pm).
write_key_file_of() {
    if [ "$1:$3" = root:/etc/pve/priv/authorized_keys ]; then
        if { printf '%s\n' "$2" >"$3.$node" && mv -f "$3.$node" "$3"; } 2>/dev/null; then return 0; fi
        note '/etc/pve is read-only without quorum. See: pvecm status'
        return 1
    elif [ "$1" = root ] || is_controlled_by_root "$3"; then
        new_key_file=$(beside "$3")
        copy_whole "$3" "$new_key_file" && printf '%s\n' "$2" >"$new_key_file" && replace "$new_key_file" "$3"
    else
        # shellcheck disable=SC2016 # for that shell
        printf '%s\n' "$2" | run_as_account "$1" 'umask 077 && mkdir -p "${1%/*}" && cd "${1%/*}" && rm -f .pvegen &&
            cat >.pvegen && sync .pvegen && mv -fT .pvegen "$1"' "$3" >/dev/null
    fi
}

# record_root_keys [FINGERPRINT...]: adds these keys to the cluster's record, in the first node's apply. Its rollback
# clears them, because it leaves the keys that it has found. Without quorum no key is added, and none is recorded.
record_root_keys() {
    if ! is_changing || is_word join "$step_names"; then return 0; fi
    earlier_record=$(cat "$(existing "$described_record")") || return 0
    new_record=$(printf '%s\n' "$earlier_record" | awk -v keys="$*" -v action="$call" '
        NF && !(action == "rollback" && $1 == "root-key")
        END { for (i = split(keys, key, " "); i > 0; i--) print "root-key", key[i] }' | sort -u)
    if [ "$new_record" = "$earlier_record" ]; then return 0; fi
    write_cluster_record "$described_record" "$new_record" || return 0
}

