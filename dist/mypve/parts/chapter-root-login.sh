# ---------------------------------------------------------------------------
# Root login over SSH.
# CHAPTER root-login bc5c8a7d5e45fbb008a34851672d8fbe025f8a2fa7b831d8bf26cffdea5870be

# print_sshd_settings USER ADDRESS [OPTION VALUE]: prints the effective sshd settings for a login from that address. All
# connection parameters are given, because sshd prints nothing if a Match block needs a missing one (match_cfg_line in
# OpenSSH 7.9).
print_sshd_settings() {
    reached_at=$(ip route get "$2" 2>/dev/null | sed -n 's/^[0-9].* src \([^ ]*\).*/\1/p')
    /usr/sbin/sshd -T -C "user=$1,host=$2,addr=$2,laddr=${reached_at:-0.0.0.0},lport=22" ${3:+"$3" "$4"} 2>/dev/null
}

# root_login: prints the value of PermitRootLogin outside of Match blocks, in this system's spelling.
root_login() {
    print_sshd_settings - 0.0.0.0 | sed -n "s/[a-z]*-password\$/$root_by_key/; s/^permitrootlogin //p"
}

# has_root_login: returns whether PermitRootLogin is as described.
has_root_login() {
    actual=$(root_login)
    [ "$actual" = "$root_policy" ]
}

# want_root_login POLICY: ensures that PermitRootLogin has this value. "keep" is the value from before pvecm, which sets
# it to yes: our block is written first, and records that value.
want_root_login() {
    if [ "$phase" = need ]; then
        root_policy=$1
        if [ "$1" = keep ]; then
            block_range="/^# BEGIN pvegen $cluster: root login/,/^# END/"
            root_policy=$(sed -n "${block_range}s/^ PermitRootLogin //p" "$sshd_config" 2>/dev/null)
            root_policy=${root_policy:-$(root_login)}
        fi
        if [ -n "$other_nodes" ]; then need_root_let_in; fi
    fi
    if [ "$1 ${root_policy:-yes}" = 'keep yes' ]; then
        want_no_block "$sshd_config" 'root login'
    else
        # pvecm replaces lines that begin with PermitRootLogin, so this one is indented. sshd uses the first value.
        want_block "$sshd_config" 'root login' first has_root_login <<END
 PermitRootLogin $root_policy
END
    fi
}

# need_root_let_in: requires that root can log in by key from the other nodes, which Proxmox VE depends on.
need_root_let_in() {
    shut_out=$(list_root_login_blockers pubkey -o "PermitRootLogin=$root_policy")
    root_from=$(printf '%s\n' "$other_nodes" | sed 's/[^ =]*=//g; s/ /,/g')
    need --fault 'ssh.root_let_in' 'sshd does not allow root to log in by key from the other nodes' \
        'sshd allows root to log in by key from the other nodes' "The cluster needs this login. It is blocked by: $shut_out. Add these lines, which apply only to root, to $sshd_config, before its first Match block or at its end, then run systemctl reload-or-restart $sshd_unit:""
Match User root Address $root_from
    PermitRootLogin prohibit-password
    PubkeyAuthentication yes
    AuthenticationMethods publickey password
    AuthorizedKeysFile .ssh/authorized_keys
    AllowUsers root
    AllowGroups root
    DenyUsers nobody
    DenyGroups nobody" test -z "$shut_out"
}

# list_root_login_blockers pubkey|password [OPTION VALUE]: prints the settings that would block root logins from the
# other nodes if sshd ran with this option. Only pvecm needs passwords, and it supports only port 22.
list_root_login_blockers() {
    root_groups=" $(id -Gn root) "
    for other in $other_nodes; do
        print_sshd_settings root "${other#*=}" ${2:+"$2" "$3"} |
            awk -v by="$1" -v from="${other#*=}" -v groups="$root_groups" '
            $0 == by "authentication no" { print }
            /^permitrootlogin / && $2 != "yes" && (by == "password" || $2 !~ /-password$/) { print }
            /^authenticationmethods / && $0 !~ (" (any|" (by == "password" ? by : "publickey") ")( |$)") { print }
            /^authorizedkeysfile / && by == "pubkey" && !/[.]ssh\/authorized_keys( |$)|\/etc\/pve\// { print }
            /^allow(users|groups) / || by == "password" && /^listenaddress / { names[$1] = names[$1] " " $2 }
            /^(allow|deny)(users|groups) / && means_root($2) { if (/^deny/) print; else allows_root[$1] }
            /^listenaddress .*:22$/ { allows_root[$1] }
            END { for (list in names) if (!(list in allows_root)) print list names[list] }

            # means_root(USER[@HOST,...]): returns whether the entry matches root. A host name or an IPv6 network is
            # assumed to allow the login (OpenSSH, match_user in match.c).
            function means_root(entry,    part, host, i, is_meant) {
                split(entry, part, "@")
                if ($1 ~ /groups$/ ? groups !~ " " pattern(entry) " " : "root" !~ "^" pattern(part[1]) "$") return 0
                for (i = split(part[2], host, ","); i > 0; i--) {
                    is_excepted = sub(/^!/, "", host[i])
                    is_it = is_within(from, host[i]) || from ~ "^" pattern(host[i]) "$"
                    if (!is_it && host[i] ~ /[a-zA-Z:]/) is_it = is_excepted ? $1 ~ /^deny/ : $1 ~ /^allow/
                    if (is_it && is_excepted) return 0
                    if (is_it) is_meant = 1
                }
                return part[2] == "" || is_meant
            }
            function is_within(address, network,    one, other, i, size) {
                if (split(address, one, ".") != 4 || split(network, other, /[.\/]/) != 5) return 0
                for (i = 1; i <= 4; i++) {
                    for (size = 1; other[5] < 8 * i && size < 256; other[5]++) size *= 2
                    if (int(one[i] / size) != int(other[i] / size)) return 0
                }
                return 1
            }
            function pattern(text) {
                gsub(/[^A-Za-z0-9_*?-]/, "[.]", text)
                gsub(/[?]/, "[^ ]", text)
                gsub(/[*]/, "[^ ]*", text)
                return text
            }'
    done | sort -u | paste -s -d ';' -
}

