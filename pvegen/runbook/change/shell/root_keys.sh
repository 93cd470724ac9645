# Root's key of a removed node. Its comment only suggests the owner: Proxmox VE creates the key once, so a renamed or
# cloned member keeps the comment of another name (setup_rootsshconfig in PVE::Cluster::Setup).
# $leaving_nodes are all nodes that this change removes, and $number is the current step of this script.
cluster_keys=/etc/pve/priv/authorized_keys

# revoke_root_keys NODE: deletes the node's keys that no member has, and names those that stay.
revoke_root_keys() {
    key_verdicts=$(judge_root_keys "$1")
    explain_kept_keys "$1" "$key_verdicts"
    unused_keys=$(printf '%s\n' "$key_verdicts" | sed -n 's/^unused //p')
    [ -n "$unused_keys" ] || return 0

    # Status 1 of grep means that no line is left.
    { run_query grep -v -w -F -e "$unused_keys" "$cluster_keys" || [ "$?" = 1 ]; } >"$cluster_keys.new" &&
        run mv "$cluster_keys.new" "$cluster_keys" && return
    rm -f "$cluster_keys.new"
    return 1
}

# has_unused_root_key NODE: succeeds if revoke_root_keys would delete a key.
has_unused_root_key() {
    judge_root_keys "$1" | grep -e '^unused ' >/dev/null
}

# judge_root_keys NODE: prints a line for each key whose comment names the node:
#   used FINGERPRINT MEMBERS     these members have the key
#   unknown FINGERPRINT MEMBERS  these members could not be asked
#   unused KEY
judge_root_keys() {
    named_keys=$(list_keys_named_after "$1")
    [ -n "$named_keys" ] || return 0
    member_keys=$(list_member_keys)
    unasked_members=$(select_key_owners - "$member_keys")
    printf '%s\n' "$named_keys" | while read -r key_fingerprint public_key; do
        key_owners=$(select_key_owners "$public_key" "$member_keys")
        if [ -n "$key_owners" ]; then
            echo "used $key_fingerprint $key_owners"
        elif [ -n "$unasked_members" ]; then
            echo "unknown $key_fingerprint $unasked_members"
        else
            echo "unused $public_key"
        fi
    done
}

# list_keys_named_after NODE: prints "FINGERPRINT KEY" for the comment root@NODE, with or without this node's domain.
list_keys_named_after() {
    full_name=$1.$(hostname -d 2>/dev/null)
    query_file "$cluster_keys" | read_authorized_keys | awk -v short="root@$1" -v full="root@$full_name" '
        { fingerprint = $1; key = $5; comment = $NF }
        comment == short || comment == full { print fingerprint, key }'
}

# list_member_keys: prints "MEMBER KEY" for root's own keys on each member. KEY is "-" for a member that does not
# answer, unless this change removes that member too.
list_member_keys() {
    for key_member in $(list_members); do
        own_keys=$(print_own_keys_of "$key_member" | read_authorized_keys | cut -d ' ' -f 5)
        case " $leaving_nodes " in *" $key_member "*) ;; *) own_keys=${own_keys:--} ;; esac
        for own_key in $own_keys; do echo "$key_member $own_key"; done
    done
}

# print_own_keys_of MEMBER: prints the public keys whose private keys root has there.
print_own_keys_of() {
    is_up "$1" || return 0
    # shellcheck disable=SC2016 # for that shell
    echo 'for key in /root/.ssh/*.pub; do [ ! -e "${key%.pub}" ] || awk 1 "$key"; done' |
        ask_node "$1" sh -s
}

# select_key_owners KEY MEMBER-KEYS: prints the members that list_member_keys has with this key, on one line.
select_key_owners() {
    printf '%s\n' "$2" | sed -n "s|^\([^ ]*\) $1\$|\1|p" | paste -s -d ' ' -
}

# explain_kept_keys NODE VERDICTS: says why a key of the node may still be authorized.
explain_kept_keys() {
    if [ -z "$2" ]; then
        echo "No key in $cluster_keys has the comment root@$1. If $1 once had another name, delete that name's key."
    fi
    printf '%s\n' "$2" | while read -r key_verdict key_fingerprint key_members; do
        case $key_verdict in
            used) echo "The key $key_fingerprint (root@$1) stays, because it is in use on: $key_members" ;;
            unknown)
                echo "Warning: the key $key_fingerprint (root@$1) stays in $cluster_keys, because it may belong to" \
                    "a member that cannot be asked: $key_members. When root can log in there, run again: sh $0 $number"
                ;;
            *) ;;
        esac
    done
}
