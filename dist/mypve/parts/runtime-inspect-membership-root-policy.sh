# --- The value of PermitRootLogin, and the undo of a deleted ssh.root_login. That changes who can log in, so it is a
# removal. A policy is such a value. Our block in sshd_config sets one, and its comment remembers the replaced one.

# root_login [OPTION VALUE]: prints the policy outside of Match blocks, in this system's spelling. sshd gets the option.
root_login() {
    print_sshd_settings - 0.0.0.0 "$@" | sed -n "s/[a-z]*-password\$/$root_by_key/; s/^permitrootlogin //p"
}

# print_root_login_block [SED-COMMANDS]: prints our block with its markers, or what the commands print of it.
print_root_login_block() {
    sed -n -E "/^# BEGIN pvegen $cluster: root login/,/^# END/{ ${1:-p}; }" "$(existing "$sshd_config")"
}

# print_block_policy: prints the policy of our block. Up to 0.15.0, the keyword was indented instead of quoted.
print_block_policy() {
    print_root_login_block 's/^[" ]PermitRootLogin"? //p'
}

# print_remembered_policy: prints the policy that ssh.root_login has replaced, if our block has it.
print_remembered_policy() {
    print_root_login_block "s/[a-z]*-password\$/$root_by_key/; s/^# Without ssh[.]root_login: //p"
}

# format_root_login_block POLICY [REPLACED-POLICY]: prints the lines of our block. sshd uses the first value, and
# removes the quotes from a keyword (strdelim in misc.c). pvecm replaces the first line with the plain keyword
# (setup_sshd_config in PVE::Cluster::Setup).
format_root_login_block() {
    printf '%s\n' ${2:+"# Without ssh.root_login: $2"} "\"PermitRootLogin\" $1"
}

# print_earlier_root_policy: prints the policy from before pvegen and pvecm. For a block that remembers none, such as
# those of scripts up to 0.16.0, sshd reads the store's original.
print_earlier_root_policy() {
    print_remembered_policy | grep . && return 0
    if [ -n "$(print_root_login_block)" ] && [ -f "$state_dir/first$sshd_config" ]; then
        root_login -f "$state_dir/first$sshd_config" | grep . && return 0
    fi
    root_login
}

# keeps_own_root_login POLICY: returns whether this PermitRootLogin allows the login of this run, and otherwise reports
# a manual task. If the login's method is unknown, a cluster is not held up.
keeps_own_root_login() {
    if [ "$call" = verify ] || [ "$(root_login)" != yes ]; then return 0; fi
    root_login_method=$(print_login | awk '$1 == "ssh" && $2 == "root" { print $3 }')
    case $root_login_method in
        '' | publickey | relayed) return 0 ;; # not root over SSH, by key, or by the key of another node
        unknown) if [ -n "$other_nodes" ]; then return 0; fi ;;
    esac
    if [ "$phase" != want ]; then return 1; fi
    leave_access --fault "ssh.root_password_needed|policy=$1" "PermitRootLogin is not set to $1, because this login may depend on root's password" 'repeat this on the console, or log in with a described key, outside tmux and screen'
}

# keeps_root_key_logins POLICY: returns whether this policy allows root's key logins from the other nodes, and that of
# this run. Otherwise it reports a manual task.
keeps_root_key_logins() {
    case $1 in yes | *-password) return 0 ;; esac
    key_clients=$(printf '%s\n' "$other_nodes" | sed 's/[^ =]*=//g')
    if [ "$call" != verify ] && print_login | grep -q -e '^ssh root '; then
        key_clients="$key_clients $(print_login_address | grep . || echo 0.0.0.0)"
    fi
    for key_client in $key_clients; do
        if print_sshd_settings root "$key_client" -o "PermitRootLogin=$1" |
            grep -q -x -E -e 'permitrootlogin (yes|.*-password)'; then continue; fi
        leave_access --fault "ssh.root_key_needed|policy=$1" "PermitRootLogin does not return to $1, because this login or another node needs root's key login" 'Describe ssh.root_login again, or allow that login in a Match block. To keep the present value, add "ssh/root-login" to except in [exclusive].'
        return 1
    done
}

# undo_root_login: replaces the step in a script that lacks it.
undo_root_login() {
    on_change "$sshd_unit"
    restore_root_policy
    settle "$sshd_unit" systemctl reload-or-restart "$sshd_unit"
    if [ -z "$(print_root_login_block)" ]; then release_path "$sshd_config"; fi
}

# restore_root_policy [kept]: returns to the node's own policy. If that is yes, pvecm may have overwritten the node's
# line, so our block stays with the earlier policy. With "kept", it also stays to protect the policy from pvecm.
restore_root_policy() {
    if [ "$phase" != want ] || [ -z "$(print_root_login_block)" ] || is_undo_declined ssh/root-login; then return 0; fi
    restored_policy=$(print_with_block 'root login' first "$sshd_config" </dev/null | root_login -f /dev/stdin)
    needs_block=${1:-} restored_block=''
    if [ "$restored_policy" = yes ]; then restored_policy=$(print_earlier_root_policy) needs_block=yes; fi
    if [ -z "$restored_policy" ]; then
        leave_access --fault 'ssh.own_policy_unknown' 'PermitRootLogin is not restored, because sshd does not print its settings without our block' 'Fix the errors that sshd -t reports. Otherwise nobody can log in after sshd restarts.'
        return 0
    fi
    if [ -n "$needs_block" ] && [ "$restored_policy" != yes ]; then
        restored_block=$(format_root_login_block "$restored_policy")$line_break
    fi
    want_restored_root_policy "$restored_policy" "$restored_block"
}

# want_restored_root_policy POLICY LINES: ensures that our block has these lines, or is absent, which gives this policy.
want_restored_root_policy() {
    policy_diff=$(printf '%s' "$2" | print_with_block 'root login' first "$sshd_config" |
        diff_to_input 0 "$sshd_config" | hide_secrets diff "$sshd_config" '-+' | grep -e '^[-+]')
    if [ -z "$policy_diff" ]; then
        same "$sshd_config"
    elif [ "$1" = "$(root_login)" ]; then
        path_differs "$sshd_config" 'change' "$policy_diff" write_root_login_block "$sshd_config" "$2"
    elif keeps_root_key_logins "$1" && { [ "$1" = yes ] || keeps_own_root_login "$1"; }; then
        policy_task="restore PermitRootLogin $1: no longer described"
        request_undo ssh/root-login "$policy_task" --fault "ssh.policy_stays|policy=$1" "ssh.root_login is no longer described, but PermitRootLogin has not returned to $1" || return 0
        touched="$touched $sshd_unit"
        differs ssh/root-login "$policy_task" "$policy_diff" write_root_login_block "$sshd_config" "$2" "$1"
    fi
}

# describe_write_root_login_block PATH LINES [POLICY]: describes the change, for a plan. A new policy is a removal.
describe_write_root_login_block() {
    if [ -z "${3:-}" ]; then
        printf 'file %s\n' "$1"
    else
        echo 'removal ssh/root-login'
        print_effect 3 "PermitRootLogin returns to $3"
    fi
    print_change_difference
}

