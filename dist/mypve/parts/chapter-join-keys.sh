# ---------------------------------------------------------------------------
# The root keys of a joining node. The join replaces them with the cluster's, and adds only those that are needed.
# Each key has one of these classes:
#   described  the description has it, or it is this node's own
#   login      the login of this run has used it
#   possible   that login may have used it: it came over SSH, and its key is unknown
#   other      any other key, which stays out of the cluster
# CHAPTER join-keys 3562be46cb6682887d0405d1a6c1d806a8c72fe11605b0a5b488ce51c7a91b8b

# print_earlier_keys: prints the authorized_keys that root has, or had, before the join. Proxmox VE may not have merged
# authorized_keys.org yet (setup_ssh_keys in PVE::Cluster::Setup).
print_earlier_keys() {
    if [ -e /root/.ssh/authorized_keys.pvegen ]; then
        print_key_file root /root/.ssh/authorized_keys.pvegen
    elif ! is_member; then
        print_key_file root /root/.ssh/authorized_keys && print_key_file root /root/.ssh/authorized_keys.org
    fi
}

# classify_earlier_keys: prints "CLASS FINGERPRINT LINE-NUMBER [COMMENT]" for each key of print_earlier_keys.
classify_earlier_keys() {
    earlier_key_text=$(print_earlier_keys) || return 1
    earlier_key_records=$(printf '%s\n' "$earlier_key_text" | read_authorized_keys) || return 1
    own_root_keys=$(print_key_file root /root/.ssh/id_rsa.pub | read_authorized_keys | cut -d ' ' -f 1)
    printf '%s\n' "$earlier_key_records" | login=$(print_login | grep -e '^ssh root ' -e '^ssh .* unknown$') \
        awk -v described=" $join_described_keys $own_root_keys " '
        NF {
            if (index(ENVIRON["login"] " ", " " $1 " ")) class = "login"
            else if (index(described, " " $1 " ")) class = "described"
            else class = ENVIRON["login"] ~ / unknown$/ ? "possible" : "other"
            printf "%s %s %s", class, $1, $2
            for (i = 6; i <= NF; i++) printf " %s", $i
            print ""
        }'
}

# name_earlier_keys CLASS: prints the name of each key of that class on a line.
name_earlier_keys() {
    classify_earlier_keys | awk -v class="$1" '
        $1 == class && !seen[$2]++ {
            name = "root-key/" $2
            print name (sub(/^[^ ]+ [^ ]+ [^ ]+ /, "") ? " (" $0 ")" : "")
        }'
}

# warn_of_undescribed_keys: names the undescribed keys that the join leaves out, or must add to the cluster's.
warn_of_undescribed_keys() {
    undescribed_key_names=$(name_earlier_keys other | paste -s -d ' ' -)
    if [ -n "$undescribed_key_names" ]; then
        note_warning "The join leaves out these undescribed root keys: $undescribed_key_names. They lose their access unless the cluster has them too. To keep one, add it to root_keys. Their lines are saved in $state_dir/earlier-root-keys."
    fi
    undescribed_key_names=$(name_earlier_keys possible | paste -s -d ' ' -)
    if [ -n "$undescribed_key_names" ]; then
        note_warning "The key of this SSH login is unknown, so the join gives these undescribed keys root access to all nodes, unless they are revoked: $undescribed_key_names. To leave them out, apply at the console, or in a new login outside tmux and screen."
    fi
}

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
    if [ -n "$revoked_names" ]; then note_warning "The cluster has revoked these keys, so they can no longer log in to this node: $revoked_names"; fi
}

# select_earlier_keys PATTERN: prints the lines of the keys whose decision in $key_decisions matches.
select_earlier_keys() {
    printf '%s\n' "$key_decisions" | awk -v pattern="$1" '
        NR == FNR { if ($1 ~ pattern) is_selected[$3]; next }
        FNR in is_selected' - /root/.ssh/authorized_keys.pvegen
}

