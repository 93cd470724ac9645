# --- State-changing functions for the root keys of a node that has joined

# offer_earlier_keys: writes the keys that the cluster gets to authorized_keys.org, and the others to the store. The
# cluster's own line for a described key counts, because its options may restrict the key.
offer_earlier_keys() {
    # Without pmxcfs, the files only seem to be missing.
    pmxcfs_is_up && cluster_removals=$(read_removed_access /etc/pve/pvegen-removals) &&
        cluster_key_text=$(print_key_file root /etc/pve/priv/authorized_keys) && pmxcfs_is_up || return 1
    key_classes=$(classify_earlier_keys) || return 1
    # Each line becomes "offered|omitted|revoked FINGERPRINT LINE-NUMBER".
    key_decisions=$({
        printf '%s\n' "$cluster_key_text" | read_authorized_keys
        printf '%s\n' "$cluster_removals" "$key_classes"
    } | awk '
        $1 ~ /^SHA256:/ { is_present[$1]; next }
        $2 == "root-keys" { is_revoked[$3] }
        $1 !~ /^[a-z]+$/ { next }
        $2 in is_revoked { print "revoked", $2, $3; next }
        $1 == "other" { print "omitted", $2, $3; next }
        $1 != "described" || !($2 in is_present) { print "offered", $2, $3 }') || return 1
    omitted_keys=$(select_earlier_keys 'omitted|revoked') || return 1
    if [ -n "$omitted_keys" ]; then
        (umask 077 && printf '%s\n' "$omitted_keys" >>"$state_dir/earlier-root-keys") || return 1
    fi
    (umask 077 && select_earlier_keys offered >/root/.ssh/authorized_keys.org) || return 1
    revoked_names=$(printf '%s\n' "$key_decisions" |
        awk '$1 == "revoked" { printf "%sroot-key/%s", (count++ ? ", " : ""), $2 }')
    if [ -n "$revoked_names" ]; then note_warning {{ m("join.revoked_keys", names=v("$revoked_names")) }}; fi
}

# select_earlier_keys PATTERN: prints the lines of the keys whose decision in $key_decisions matches.
select_earlier_keys() {
    printf '%s\n' "$key_decisions" | awk -v pattern="$1" '
        NR == FNR { if ($1 ~ pattern) is_selected[$3]; next }
        FNR in is_selected' - /root/.ssh/authorized_keys.pvegen
}
