# ---------------------------------------------------------------------------
# Described files for sshd. They must not lock out the administrator, or the nodes' logins to each other.
# In the preview, a program sees the future files ($sshd_candidates) in place of the real ones.
# CHAPTER sshd-files {{ digest }}
{!# The arguments are pairs of a PATH and the FUNCTION that prints its content. A blocker is an sshd setting that
    prevents a login. #!}

# need_valid_sshd_files PATH FUNCTION...: requires that sshd accepts these files, and still lets root log in.
need_valid_sshd_files() {
    require_twice need_valid_sshd_preview "$@"
}

# need_valid_sshd_preview PATH FUNCTION...: runs the tests in the preview.
need_valid_sshd_preview() {
    sshd_candidates=$(list_step_candidates "$ssh_dir/" "$@")
    if need_accepted_candidates sshd test_sshd_files "$sshd_candidates" "$@"; then need_root_logins_kept; fi
}

# test_sshd_files: returns whether sshd accepts its configuration, and prints its errors.
test_sshd_files() {
    consult /usr/sbin/sshd -t -f "$sshd_config" 2>&1
}

# need_root_logins_kept: requires that $sshd_candidates block no key login of root that works now, and that they block
# root's password only if someone has a key. The condition "logins" protects only the logins that are in use.
need_root_logins_kept() {
    new_blockers=$(list_new_blockers pubkey)
    if [ -n "$new_blockers" ]; then
        case $new_blockers in
            *'port lack '*':22 '*) member_port_advice=$line_break{{ m("login.member_port_do") }} ;;
            *) member_port_advice='' ;;
        esac
        need_failed {{ fault("files.locks_out") }} {{ m("files.locks_out_do") }}"$member_port_advice" '' "$new_blockers"
    fi
    if has_administrator_key || will_provide key; then return 0; fi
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

# list_new_blockers pubkey|password: prints the settings that block such logins of root only in the preview.
list_new_blockers() {
    { list_config_blockers "$1" && echo && with_preview "$sshd_candidates" list_config_blockers "$1"; } | awk '
        $0 == "" { is_preview = 1; next }
        !seen[$0]++ && is_preview'
}

# list_config_blockers pubkey|password: prints "SETTING (from ADDRESS)" for each setting that blocks such logins of root
# from another node or from the administrator, whose address is unknown on the console.
list_config_blockers() {
    own_login=$(print_login_connection | grep . || echo 0.0.0.0)
    for login_source in $other_nodes "${own_login%% *}"; do
        {
            list_login_blockers root "${login_source#*=}" "$1"
            if [ "$1" = pubkey ]; then print_sshd_settings root "${login_source#*=}" | list_session_blockers; fi
        } | awk -v from="${login_source#*=}" 'NF { print $0, "(from " from ")" }'
    done
}
