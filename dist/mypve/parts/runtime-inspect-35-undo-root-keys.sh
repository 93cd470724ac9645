# --- Revoking SSH keys. The OWNER of a key is an account, or root, whose keys belong to the cluster. An entry's data is
# "added", or "found" if the key was there before. Both are revoked when they leave the description, but a rollback
# revokes only an added key.

# undo_root_keys [KEPT-FINGERPRINT...]: revokes root's other recorded keys.
undo_root_keys() {
    undo_entries undo_root_key "$@"
}

# undo_root_key FINGERPRINT added|found: revokes one of root's keys, unless a node logs in with it.
undo_root_key() {
    if [ "$call $2" = 'rollback found' ] || lacks_key root "$1"; then return 0; fi
    case $(judge_root_key "$1" "$(list_node_keys)") in
        node) return 0 ;;
        unsure) if [ "$2" = found ]; then spare_possible_node_key "$1" || return 1; fi ;;
    esac
    revoke_key_of root "$1"
}

# list_node_keys: prints "key FINGERPRINT" for root's own keys on this node and on the other members, and "unasked NODE"
# for each member that does not answer. A key's comment proves nothing, so the members are asked.
list_node_keys() {
    # shellcheck disable=SC2016 # for that shell
    own_keys='for key in /root/.ssh/*.pub; do [ ! -e "${key%.pub}" ] || awk 1 "$key"; done'
    look_member
    for key_node in ${member_nodes:-$node}; do
        if [ "$key_node" = "$node" ]; then
            node_keys=$(/bin/sh -c "$own_keys")
        else
            node_keys=$(ssh_to "$key_node=$(get_member_address "$key_node")" "sh -c '$own_keys'" 2>/dev/null)
        fi
        printf '%s\n' "$node_keys" | read_authorized_keys | awk -v node="$key_node" '
            { print "key", $1 }
            END { if (!NR) print "unasked", node }'
    done
}

# judge_root_key FINGERPRINT NODE-KEYS: prints "node" for a node's key, "unsure" if a member that did not answer may own
# it, and otherwise "other". Proxmox VE creates RSA keys with the comment root@NODE (setup_rootsshconfig in
# PVE/Cluster/Setup.pm). That comment counts for nodes that cannot be asked, like the one of "pvegen run" for a join.
judge_root_key() {
    look_member
    { printf '%s\n' "$2" && list_keys_of root; } |
        awk -v key="$1" -v members=" $member_nodes " -v nodes=" $other_nodes" '
        $1 == "key" && $2 == key { is_node = 1 }
        $1 == "unasked" { is_unasked[$2]; has_unasked = 1 }
        $1 != key { next }
        $4 == "ssh-rsa" && has_unasked { is_unsure = 1 }
        / pvegen [0-9a-f]+ on [^ ]+ [^ ]+ joins$/ { is_node = 1 }
        NF == 6 && sub(/^root@/, "", $6) {
            sub(/[.].*/, "", $6)
            if (($6 in is_unasked) || index(nodes, " " $6 "=") && !index(members, " " $6 " ")) is_node = 1
        }
        END { print is_node ? "node" : is_unsure ? "unsure" : "other" }'
}

# spare_possible_node_key FINGERPRINT: reports that the key stays, because it may be a node's.
spare_possible_node_key() {
    leave_access --fault "key.unsure|fingerprint=$1" "root's SSH key $1 is not described, but is kept because it may belong to a node that does not answer" 'repeat this when root can log in to all members over SSH'
}

# spare_login_key OWNER FINGERPRINT: reports that the key stays, because the administrator may depend on it.
spare_login_key() {
    leave_access --fault "login.key|name=$1|fingerprint=$2" "the SSH key $2 of $1 is not described, but is kept because this login may depend on it" 'repeat this on the console, or log in directly with a key that stays, outside tmux and screen'
}

# revoke_key_of OWNER FINGERPRINT: ensures that the key is not authorized. Fails if it has to stay.
revoke_key_of() {
    if lacks_key "$1" "$2"; then return 0; fi
    if is_login_key "$1" "$2"; then spare_login_key "$1" "$2" || return 1; fi
    require_editable_keys "$1" || return 1
    differs --fault "key.undescribed|name=$1|fingerprint=$2" "$1 still has the SSH key $2, which is no longer described" "$(name_key "$1" "$2")" 'remove: no longer described' \
        "$(print_key_removals "$1" "$2")" remove_keys_of "$1" "$2"
}

# require_editable_keys OWNER: reports, and fails, if an account's authorized_keys cannot be replaced. Its user controls
# that, and must not be able to stop the run.
require_editable_keys() {
    if [ "$1" = root ]; then return 0; fi
    # shellcheck disable=SC2016 # for that shell
    set -- "$1" '[ -d "$1" ] && [ -w "$1" ] || { [ ! -e "$1" ] && [ ! -L "$1" ] && [ -w "${1%/*}" ]; }'
    if print_account_key_file "$1" >/dev/null && run_as_account "$1" "$2" </dev/null >/dev/null; then return 0; fi
    leave_access --fault "key.file|name=$1" "the SSH keys of $1 cannot be changed" "make ~$1/.ssh a directory, and authorized_keys in it a regular file, that $1 can read and write"
}

# print_key_file_of OWNER: prints the authorized_keys file. Fails if it cannot be read.
print_key_file_of() {
    if [ "$1" = root ]; then
        pmxcfs_is_up && awk 1 "$(existing /etc/pve/priv/authorized_keys)" && pmxcfs_is_up
    else
        print_account_key_file "$1"
    fi
}

# list_keys_of OWNER: prints the records of read_authorized_keys. Fails if the file cannot be read.
list_keys_of() {
    listed_keys=$(print_key_file_of "$1") && printf '%s\n' "$listed_keys" | read_authorized_keys
}

# lacks_key OWNER FINGERPRINT: returns whether the key is known not to be authorized.
lacks_key() {
    key_records=$(list_keys_of "$1") || return 1
    case $line_break$key_records in *"$line_break$2 "*) return 1 ;; esac
}

# name_key OWNER FINGERPRINT: prints the name of a key in the output and in plans.
name_key() {
    if [ "$1" = root ]; then printf 'root-key/%s\n' "$2"; else printf 'account/%s %s\n' "$1" "$2"; fi
}

# print_key_removals OWNER FINGERPRINT|all: prints the keys as the removed lines of a diff.
print_key_removals() {
    list_keys_of "$1" | awk -v key="$2" 'key == "all" || $1 == key { sub(/^[^ ]* [^ ]* [^ ]* /, "-"); print }'
}

# describe_remove_keys_of OWNER FINGERPRINT: describes the removal of a key, for a plan.
describe_remove_keys_of() {
    describe_key_file "$1"
}

# describe_key_file OWNER: describes a change of authorized_keys by its lines, because others change that file too.
describe_key_file() {
    if [ "$1" = root ]; then echo 'file /etc/pve/priv/authorized_keys'; else echo "file ~$1/.ssh/authorized_keys"; fi
    print_change_difference
}

