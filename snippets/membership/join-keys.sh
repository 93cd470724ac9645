# ---------------------------------------------------------------------------
# The root keys of a joining node. The join replaces them with the cluster's, and adds only those that are needed.
# Each key has one of these classes:
#   described  the description has it, or it is this node's own
#   login      the login of this run has used it
#   possible   that login may have used it: it came over SSH, and its key is unknown
#   other      any other key, which stays out of the cluster
# CHAPTER join-keys {{ digest }}
{!# The step sets $join_described_keys to the fingerprints of root_keys and of the other nodes' ssh_user_key. #!}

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
        note_warning {{ m("join.keys_left_out", names=v("$undescribed_key_names"), path=v("$state_dir/earlier-root-keys")) }}
    fi
    undescribed_key_names=$(name_earlier_keys possible | paste -s -d ' ' -)
    if [ -n "$undescribed_key_names" ]; then
        note_warning {{ m("join.keys_kept", names=v("$undescribed_key_names")) }}
    fi
}
