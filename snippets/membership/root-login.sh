# ---------------------------------------------------------------------------
# Root login over SSH. $root_policy is the wanted PermitRootLogin. Its value for "keys only" has two spellings, and
# $root_by_key is that of this system. The user "-" at 0.0.0.0 asks sshd for its settings outside of Match blocks.
# CHAPTER root-login {{ digest }}
{!# A "blocker" is an sshd setting that prevents a login, such as "permitrootlogin no". #!}

# read_root_login: sets $present_root_policy to that value. Fails if sshd does not print it.
read_root_login() {
    present_root_policy=$(root_login)
    [ -n "$present_root_policy" ]
}

# expect_root_login: tests that sshd uses the described PermitRootLogin.
expect_root_login() {
    expect {{ check("ssh.root_login") }} 5 {{ m("ssh.root_login_do") }} has_root_login
}

# has_root_login: returns whether PermitRootLogin is as described. An empty $root_policy accepts the node's own value.
has_root_login() {
    ask_once read_root_login
    actual=$present_root_policy
    [ "$actual" = "${root_policy:-$actual}" ]
}

# want_root_login POLICY: ensures that PermitRootLogin has this value. "keep" is the value from before pvecm, which sets
# it to yes: our block is written first, and records that value.
want_root_login() {
    if [ "$phase" = need ]; then
        root_policy=$(print_block_policy) replaced_policy=$(print_remembered_policy)
        if [ "$1" = keep ]; then
            if [ -z "$root_policy" ] && ask_once read_root_login; then root_policy=$present_root_policy; fi
        elif [ "$1" != "$root_policy" ]; then
            root_policy=$1 replaced_policy=$(print_earlier_root_policy | grep -v -x -F -e "$1")
        fi
        if [ -n "$other_nodes" ]; then need_root_let_in; fi
    fi
    if [ "$1" != keep ]; then
        want_root_login_block
    elif has_described_root_policy; then
        restore_root_policy kept
        if [ "$phase" = want ]; then root_policy=''; fi
    elif [ "${root_policy:-yes}" = yes ]; then
        want_no_block "$sshd_config" 'root login'
        # The node's own lines decide. They may differ from a block that pvecm has overwritten.
        if [ "$phase" = want ]; then root_policy=''; fi
    else
        want_root_login_block
    fi
}

# want_root_login_block: ensures that our block has $root_policy, and remembers any $replaced_policy.
want_root_login_block() {
    want_block "$sshd_config" 'root login' first has_root_login <<END
$(format_root_login_block "$root_policy" "${replaced_policy:-}")
END
}

# has_described_root_policy: returns whether our block has a value of ssh.root_login. "keep" never writes yes.
has_described_root_policy() {
    [ -n "$(print_root_login_block '/^# Without ssh[.]root_login: |^[" ]PermitRootLogin"? yes$/p')" ]
}

# need_root_let_in: requires that root can log in by key from the other nodes, which Proxmox VE depends on.
need_root_let_in() {
    shut_out=$(list_root_login_blockers pubkey -o "PermitRootLogin=$root_policy")
    # The advice ends with a Match block for the addresses of the other nodes.
    root_from=$(printf '%s\n' "$other_nodes" | sed 's/[^ =]*=//g; s/ /,/g')
    need {{ check("ssh.root_let_in") }} {{ m("ssh.root_let_in_do", found=v("$shut_out"), path=v("$sshd_config"), unit=v("$sshd_unit")) }}"
Match User root Address $root_from
    PermitRootLogin prohibit-password
    PubkeyAuthentication yes
    AuthenticationMethods publickey password
    AuthorizedKeysFile .ssh/authorized_keys
    AllowUsers root
    AllowGroups root
    DenyUsers nobody
    DenyGroups nobody" locate_login_blockers "$shut_out"
}

# locate_login_blockers BLOCKERS: returns whether there are none. If not, sets $actual to the lines that set them.
locate_login_blockers() {
    if [ -z "$1" ]; then return 0; fi
    blocking_keys=$(printf '%s\n' "$1" | sed 's/ [^;]*//g; s/;/|/g')
    actual=$(grep -s -H -n -i -E -e "^[[:blank:]]*($blocking_keys)[[:blank:]=]" \
        "$sshd_config" "$sshd_config.d"/*.conf)
    return 1
}

# list_root_login_blockers pubkey|password [OPTION VALUE]: prints the settings that would block root logins from the
# other nodes if sshd ran with this option. Only pvecm needs passwords, and it supports only port 22.
list_root_login_blockers() {
    for other in $other_nodes; do
        list_login_blockers root "${other#*=}" "$@"
    done | sort -u | paste -s -d ';' -
}

# need_cluster_ssh_port [ADDRESS]: requires that sshd listens where the other nodes will log in to this new member.
need_cluster_ssh_port() {
    if [ "$phase" != need ] || [ -z "$other_nodes" ] || is_member; then return 0; fi
    ssh_host=${1:-$(getent ahosts "$node" | awk '{ print $1; exit }')}
    if [ -z "$ssh_host" ] || does_sshd_listen "$ssh_host" 22; then return 0; fi
    # Proxmox VE passes no port to ssh (ssh_info_to_command in PVE::SSHInfo), so ssh_config may choose another one.
    client_port=$(ssh -G "root@$ssh_host" 2>/dev/null </dev/null | sed -n 's/^port //p')
    if does_sshd_listen "$ssh_host" "$client_port"; then return 0; fi
    listen_lines=$(grep -s -H -n -i -E -e '^[[:blank:]]*(Port|ListenAddress)[[:blank:]=]' \
        "$sshd_config" "$sshd_config.d"/*.conf)
    # A Port line does not apply to an address that has its own port, and a first ListenAddress would end the default.
    missing_line='Port 22'
    if printf '%s\n' "$listen_lines" 2>/dev/null | grep -q -i -e ':[[:blank:]]*ListenAddress'; then
        case $ssh_host in
            *:*) missing_line="ListenAddress [$ssh_host]:22" ;;
            *) missing_line="ListenAddress $ssh_host:22" ;;
        esac
    fi
    need_failed {{ fault("ssh.port", address=v("$ssh_host")) }} {{ m("ssh.port_do") }}"
sed -i '1i $missing_line' $sshd_config
systemctl restart $sshd_unit" '' "$listen_lines"
}

# does_sshd_listen ADDRESS PORT: returns whether sshd is configured to listen there. It also succeeds if sshd prints no
# settings, which need_valid_sshd_config reports.
does_sshd_listen() {
    print_sshd_settings - 0.0.0.0 | awk -v address="$1" -v port="$2" '
        BEGIN { wildcard = address ~ /:/ ? "::" : "0.0.0.0" }
        $1 != "listenaddress" { next }
        { has_settings = 1; gsub(/[][]/, "", $2) }
        $2 == address ":" port || $2 == wildcard ":" port { is_listening = 1 }
        END { exit (has_settings && !is_listening) }'
}
