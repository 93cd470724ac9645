# ---------------------------------------------------------------------------
# Described files for sshd. They must not lock out the administrator, or the nodes' logins to each other.
# CHAPTER sshd-files {{ digest }}

# need_valid_sshd_files PATH FUNCTION...: requires that sshd accepts these files, and still lets root log in.
need_valid_sshd_files() {
    require_twice need_valid_sshd_copy "$@"
}

# need_valid_sshd_copy PATH FUNCTION...: runs the tests on a copy of the configuration.
need_valid_sshd_copy() {
    if need_valid_copy sshd test_sshd_copy print_sshd_include_rule "$ssh_dir/" "$@"; then need_root_logins_kept; fi
    remove_trial_copy
}

# print_sshd_include_rule: prints the rule for make_trial_copy. A relative path starts at the configuration directory
# (process_server_config_line_depth in OpenSSH's servconf.c).
print_sshd_include_rule() {
    printf '%s\n' '/^[[:blank:]]*include[[:blank:]=]/I {' 's/^[[:blank:]]*//' \
        "s|([[:blank:]=]\"?)([^/\"#=[:space:]])|\\1$ssh_dir/\\2|g" \
        "s|([[:blank:]=\"])($ssh_dir/)|\\1$trial_root\\2|g" '}'
}

# test_sshd_copy: returns whether sshd accepts the copy, and prints its errors.
test_sshd_copy() {
    /usr/sbin/sshd -t -f "$trial_root$sshd_config" 2>&1
}

# need_root_logins_kept: requires that the copy blocks no key login of root that works now, and that it blocks root's
# password only if someone has a key.
need_root_logins_kept() {
    new_blockers=$(list_new_blockers pubkey)
    if [ -n "$new_blockers" ]; then
        need_failed {{ fault("files.locks_out") }} {{ m("files.locks_out_do") }} '' "$new_blockers"
    fi
    if has_administrator_key; then return 0; fi
    if [ "$phase" = need ] && { comes_to root-keys || comes_to accounts; }; then return 0; fi
    new_blockers=$(list_new_blockers password | grep -v -e '^listenaddress ')
    if [ -n "$new_blockers" ] && [ -z "$overwrite" ]; then
        need_failed {{ fault("files.no_key") }} {{ m("files.no_key_do", again=v("$again")) }} '' "$new_blockers"
    fi
}

# has_administrator_key: returns whether root has a key that is not a node's own, or whether a user has any key.
has_administrator_key() {
    cat /root/.ssh/authorized_keys /home/*/.ssh/authorized_keys 2>/dev/null | awk -v nodes=" $node= $other_nodes" '
        /^[^#]*AAAA/ && !(sub(/^root@/, "", $NF) && index(nodes, " " $NF "=")) { is_found = 1 }
        END { exit !is_found }'
}

# list_new_blockers pubkey|password: prints the settings that block such logins of root only in the copy.
list_new_blockers() {
    { list_config_blockers "$1" "$sshd_config" && echo && list_config_blockers "$1" "$trial_root$sshd_config"; } | awk '
        $0 == "" { is_copy = 1; next }
        !seen[$0]++ && is_copy'
}

# list_config_blockers pubkey|password FILE: prints "SETTING (from ADDRESS)" for each setting that blocks such logins of
# root from another node or from the administrator, whose address is unknown on the console.
list_config_blockers() {
    own_login=$(print_login_connection | grep . || echo 0.0.0.0)
    for login_source in $other_nodes "${own_login%% *}"; do
        {
            list_login_blockers root "${login_source#*=}" "$1" -f "$2"
            if [ "$1" = pubkey ]; then print_sshd_settings root "${login_source#*=}" -f "$2" | list_session_blockers; fi
        } | awk -v from="${login_source#*=}" 'NF { print $0, "(from " from ")" }'
    done
}
