# --- Revoked SSH keys that still give access, because they have returned or have an open session.
# The cluster's record has "root-key FINGERPRINT" for each key that root was ever given. It is part of every copy of
# /etc/pve, so a restored key comes with its line. The lists of removals also have the keys of earlier releases.

# list_former_root_keys: prints the fingerprints of the record and of both lists. Some may still be described.
list_former_root_keys() {
    if has_described_record; then read_described_lines root-key; fi
    for key_list in /etc/pve/pvegen-removals "$state_dir/removals"; do
        [ -f "$key_list" ] || [ -f "$key_list.dates" ] || continue
        read_removed_access "$key_list" | sed -n 's/^[0-9]* root-keys //p'
    done
}

# want_no_revoked_root_keys 'KEPT...' 'IMPORTED...': ensures that none of those keys, and none of these imported ones,
# gives access, unless it is kept or described. The arguments are fingerprints.
want_no_revoked_root_keys() {
    if [ "$phase" != want ] || [ "$call" = rollback ] || [ -n "${is_other_build:-}${secret:-}" ]; then return 0; fi
    # A join replaces this node's /etc/pve.
    if ! pmxcfs_is_up || { is_word join "$step_names" && ! is_member; }; then return 0; fi
    former_keys=$({ list_former_root_keys; printf '%s\n' "$2" | tr ' ' '\n'; } |
        awk -v kept=" $1 $described_root_keys " 'NF && !index(kept, " " $1 " ") && !seen[$1]++')
    if [ -z "$former_keys" ]; then return 0; fi
    root_fingerprints=$(print_all_key_files_of root | read_authorized_keys | awk '{ printf "%s ", $1 }')
    root_sessions=$(list_key_sessions)
    for former_item in $former_keys; do
        keeping_exception=root-key/$former_item
        if is_word "$former_item" "$root_fingerprints"; then revoke_returned_root_key "$former_item"; fi
        require_no_key_session root "$former_item" "$root_sessions"
    done
    keeping_exception='' former_item=''
}

# revoke_returned_root_key FINGERPRINT: ensures, by a plan, that root lacks the key, unless it is recorded or a node's.
revoke_returned_root_key() {
    if has_entry "$1"; then return 0; fi
    key_remover_turn=now
    if [ "$only" != "$step" ] && is_word join "$step_names"; then key_remover_turn=later; fi
    case $(judge_root_key "$1" "$(list_node_keys)") in
        node) ;;
        other) revoke_key_of root "$1" "$key_remover_turn" by-plan ;;
        *) spare_possible_node_key "$1" ;;
    esac
}

# require_no_key_session OWNER FINGERPRINT SESSIONS: reports, and fails, if a key that no file has is still logged in.
# The script ends no process, because it may be in the middle of important work.
require_no_key_session() {
    session_ids=$(printf '%s\n' "$3" | awk -v login="$1 $2" '$1 " " $2 == login { print $3 }' | paste -s -d ' ' -)
    if [ -z "$session_ids" ] || [ -n "$(list_files_with_key "$1" "$2")" ]; then return 0; fi
    leave_revocation "$(name_key "$1" "$2")" --fault "key.session|name=$1|fingerprint=$2" "the SSH key $2 of $1 is revoked, but still has an open session" \
        "end it: kill $session_ids"
}

# list_key_sessions: prints "USER FINGERPRINT PID" for each open connection of sshd whose login its log still has.
list_key_sessions() {
    open_connections=$(run_query ss -n -p -t state established | grep -e '"sshd[-"]') || return 0
    { printf '%s\n' "$open_connections" - && read_sshd_log; } | awk '
        !is_log && $0 == "-" { is_log = 1 }
        !is_log { gsub(/\[(::ffff:)?|\]/, "", $4); processes[$4] = $5; open_count++ }
        $1 == "Accepted" && ($6 ":" $8) in processes {
            for (i = split(processes[$6 ":" $8], pids, /pid=/); i > 1; i--) print $4, $11, pids[i] + 0
            delete processes[$6 ":" $8]
            if (!--open_count) exit
        }'
}

