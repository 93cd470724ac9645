# --- Revoking SSH keys. The OWNER of a key is an account, or root, whose keys belong to the cluster. An entry's data is
# "added", or "found" if the key was there before. Both are revoked when they leave the description, but a rollback
# revokes only an added key. A key that was described with options also has an entry with the suffix ":options", whose
# data is the key's earlier lines in base64.
# A function fails if the key has to stay, so that its entry is kept. The spare_ and leave_ functions always fail.

# undo_root_keys: revokes all of root's keys that were ever described.
undo_root_keys() {
    undo_other_root_keys ''
    want_no_revoked_root_keys '' ''
}

# undo_other_root_keys [KEPT-FINGERPRINT...]: revokes root's other recorded keys.
undo_other_root_keys() {
    described_root_keys=$*
    record_root_keys "$@"
    undo_entries undo_root_key "$@" "$(printf '%s:options ' "$@")"
}

# undo_key_options OWNER ENTRY DATA: in a rollback, restores the options of a key that stays. Otherwise the key is about
# to be revoked, and keeps its restrictions until then.
undo_key_options() {
    restored_entry=${2%:options} earlier_key_lines=$3
    if [ "$call" != rollback ] || [ -z "$earlier_key_lines" ]; then return 0; fi
    if [ "$(read_entry "$restored_entry")" != found ]; then return 0; fi
    restored_key=${restored_entry#"$1/key/"}
    case $(encode_key_lines "$1" "$restored_key") in '' | "$earlier_key_lines") return 0 ;; esac
    want_key_lines "$1" "$restored_key" "$(printf '%s' "$earlier_key_lines" | base64 -d)" "$2"
}

# undo_root_key FINGERPRINT added|found: revokes one of root's keys, unless a node logs in with it. Each node revokes it
# in its own files. A node that joins changes the cluster's file only if it has added the key, or with --only.
undo_root_key() {
    undone_key=$1 undone_key_origin=$2
    case $undone_key in *:options)
        undo_key_options root "$@"
        return
        ;;
    esac
    if [ "$call" = rollback ] && [ "$undone_key_origin" = found ]; then return 0; fi
    root_key_files=$(list_files_with_key root "$undone_key")
    if [ -n "$root_key_files" ]; then
        case $(judge_root_key "$undone_key" "$(list_node_keys)") in
            node) return 0 ;;
            other) ;;
            *) if [ "$undone_key_origin" = found ]; then spare_possible_node_key "$undone_key" || return 1; fi ;;
        esac
    fi
    if [ "$undone_key_origin" = found ] && [ "$only" != "$step" ] && is_word join "$step_names"; then
        revoke_key_of root "$undone_key" later
    else
        revoke_key_of root "$undone_key"
    fi || return 1
    # Other nodes that only drop their record may run in parallel, and /etc/pve has no lock.
    if has_described_objects || [ -n "$root_key_files" ]; then
        record_cluster_removals "root-keys $undone_key"
    elif [ "$only" = "$step" ] && ! is_removed_access "$undone_key"; then
        # This run takes the place of the first node, and the key was deleted manually.
        record_cluster_removals "root-keys $undone_key"
    fi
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
            node_keys=$(try_query ssh_to "$key_node=$(get_member_address "$key_node")" "sh -c '$own_keys'")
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
    { printf '%s\n' "$2" && print_all_key_files_of root | parse_authorized_keys .; } |
        awk -v key="$1" -v members=" $member_nodes " -v nodes=" $other_nodes" '
        $1 == "key" && $2 == key { is_node = 1 }
        $1 == "unasked" { is_unasked[$2]; has_unasked = 1 }
        $1 != key { next }
        { type = $4; comment = $6 }
        type == "ssh-rsa" && has_unasked { is_unsure = 1 }
        / pvegen [0-9a-f]+ on [^ ]+ [^ ]+ joins$/ { is_node = 1 }
        NF == 6 && comment ~ /^root@/ {
            host = substr(comment, length("root@") + 1)
            sub(/[.].*/, "", host)
            has_yet_to_join = index(nodes, " " host "=") && !index(members, " " host " ")
            if ((host in is_unasked) || has_yet_to_join) is_node = 1
        }
        END { print is_node ? "node" : is_unsure ? "unsure" : "other" }'
}

# spare_possible_node_key FINGERPRINT: reports that the key stays, because it may be a node's.
spare_possible_node_key() {
    leave_revocation "root-key/$1" --fault "key.unsure|fingerprint=$1" "root's SSH key $1 is not described, but is kept because it may belong to a node that does not answer" 'repeat this when root can log in to all members over SSH'
}

# spare_login_key OWNER FINGERPRINT: reports that the key stays, because the administrator may depend on it.
spare_login_key() {
    leave_revocation "$(name_key "$1" "$2")" --fault "login.key|name=$1|fingerprint=$2" "the SSH key $2 of $1 is not described, but is kept because this login may depend on it" 'repeat this on this node'\''s console or in its own web interface, or log in directly with a key that stays, outside tmux and screen'
}

# leave_shared_key OWNER FINGERPRINT PATH: reports that the key stays in a file that others depend on too.
leave_shared_key() {
    leave_revocation "$(name_key "$1" "$2")" --fault "key.shared|name=$1|fingerprint=$2|path=$3" "the SSH key $2 is not described for $1, but is in $3, which others use too" "the script never edits a shared file. Delete the key from $3"
}

# leave_key_file NAME OWNER PATH: reports that the access NAME may remain, because the file cannot be read or replaced.
leave_key_file() {
    if [ "$3" = "$(get_key_file "$2")" ] && [ "$2" != root ]; then
        leave_revocation "$1" --fault "key.file|name=$2" "the SSH keys of $2 cannot be changed" "make ~$2/.ssh a directory, and authorized_keys in it a regular file, that $2 can read and write"
    else
        leave_revocation "$1" --fault "key.other_file|name=$2|path=$3" "the SSH keys of $2 in $3 cannot be read or changed" "delete $3, or make it a regular file that its user can read and replace"
    fi
}

# revoke_key_of OWNER FINGERPRINT [now|later [by-plan]]: ensures that none of the owner's files has the key. With
# "later", another node removes it from the cluster's file. Fails if it stays in any.
revoke_key_of() {
    note_unseen_keys "$1"
    track_key revoked "account/$1" "$2"
    files_with_key=$(list_files_with_key "$1" "$2")
    if [ -z "$files_with_key" ]; then return 0; fi
    if is_login_key "$1" "$2"; then spare_login_key "$1" "$2" || return 1; fi
    revoked_owner=$1 revoked_key=$2 revoked_when=${3:-now} revoked_how=${4:-} is_key_left=''
    for_each_line revoke_key_in "$files_with_key"
    [ -z "$is_key_left" ]
}

# revoke_key_in 'cluster|own|shared PATH': revokes $revoked_key in one file, or sets $is_key_left.
revoke_key_in() {
    revoked_file_kind=${1%% *} revoked_file=${1#* }
    set -- "$revoked_owner" "$revoked_key"
    if [ "$revoked_file_kind" = shared ]; then
        leave_shared_key "$@" "$revoked_file"
    elif [ "$revoked_file_kind" = cluster ] && is_left_to_first_node; then
        leave_to_first_node "$revoked_key"
    elif ! can_edit_key_file "$revoked_owner" "$revoked_file"; then
        leave_key_file "$(name_key "$@")" "$revoked_owner" "$revoked_file"
    elif [ "$revoked_how" = by-plan ]; then
        remove_by_plan "$(name_key "$@" "$revoked_file")" "$(print_key_removals "$@" "$revoked_file")" "$node" \
            remove_keys_of "$@" "$revoked_file"
    else
        note_unrevoked "$(name_key "$@")"
        differs --fault "key.undescribed|name=$revoked_owner|fingerprint=$revoked_key" "$revoked_owner still has the SSH key $revoked_key, which is no longer described" \
            "$(name_key "$@" "$revoked_file")" 'remove: no longer described' \
            "$(print_key_removals "$@" "$revoked_file")" remove_keys_of "$@" "$revoked_file"
    fi || is_key_left=yes
}

# is_left_to_first_node: returns whether to name the first node. verify does so only if that node needs a plan.
is_left_to_first_node() {
    [ "$revoked_when" = later ] && { [ "$call" != verify ] || [ "$revoked_how" = by-plan ]; }
}

# leave_to_first_node FINGERPRINT: reports that the first node has yet to revoke one of root's keys, and fails.
leave_to_first_node() {
    if [ "$call" = check ]; then
        point ok "root-key/$1" "SKIP ""the first node's script revokes it. If that node is down, run here: sh $again apply --only root-keys"
        others_changes=$((others_changes + 1))
        return 1
    fi
    leave_revocation "root-key/$1" --fault "key.undescribed|name=root|fingerprint=$1" "root still has the SSH key $1, which is no longer described" "the first node's script revokes it. If that node is down, run here: sh $again apply --only root-keys"
}

