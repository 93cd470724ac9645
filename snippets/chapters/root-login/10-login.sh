# ---------------------------------------------------------------------------
# How sshd lets root in.
# CHAPTER root-login {{ digest }}

# sshd_says USER ADDRESS [OPTION VALUE]: prints what is in force for a login from there. It is given all that a
# connection has: if a Match block asks for anything else, it prints nothing (match_cfg_line of OpenSSH 7.9).
sshd_says() {
    reached_at=$(ip route get "$2" 2>/dev/null | sed -n 's/^[0-9].* src \([^ ]*\).*/\1/p')
    /usr/sbin/sshd -T -C "user=$1,host=$2,addr=$2,laddr=${reached_at:-0.0.0.0},lport=22" ${3:+"$3" "$4"} 2>/dev/null
}

# root_login: prints sshd's PermitRootLogin for all whom no Match singles out, in the spelling of this system.
root_login() {
    sshd_says - 0.0.0.0 | sed -n "s/[a-z]*-password\$/$root_by_key/; s/^permitrootlogin //p"
}

# has_root_login: tells whether PermitRootLogin is as described.
has_root_login() {
    actual=$(root_login)
    [ "$actual" = "$root_policy" ]
}

# want_root_login POLICY: sshd lets root in like this; "keep" is as before pvecm. That sets it to yes: our lines, which
# are there before it runs, say what it was.
want_root_login() {
    if [ "$phase" = need ]; then
        root_policy=$1
        if [ "$1" = keep ]; then
            our_lines="/^# BEGIN pvegen $cluster: root login/,/^# END/"
            root_policy=$(sed -n "${our_lines}s/^ PermitRootLogin //p" "$sshd_config" 2>/dev/null)
            root_policy=${root_policy:-$(root_login)}
        fi
        if [ -n "$other_nodes" ]; then need_root_let_in; fi
    fi
    if [ "$1 ${root_policy:-yes}" = 'keep yes' ]; then
        want_no_block "$sshd_config" 'root login'
    else
        # pvecm replaces lines that begin with PermitRootLogin, so this one is indented; and sshd takes the first.
        want_block "$sshd_config" 'root login' first has_root_login <<END
 PermitRootLogin $root_policy
END
    fi
}

# need_root_let_in: requires that sshd lets root of the other nodes in by key: so they run commands on one another.
need_root_let_in() {
    shut_out=$(what_keeps_root_out pubkey -o "PermitRootLogin=$root_policy")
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
    DenyGroups nobody" test -z "$shut_out"
}

# what_keeps_root_out pubkey|password [OPTION VALUE]: prints the settings that shut out root of the other nodes, if sshd
# is started with this option. Passwords are needed only by pvecm, which knows only port 22.
what_keeps_root_out() {
    root_groups=" $(id -Gn root) "
    for other in $other_nodes; do
        sshd_says root "${other#*=}" ${2:+"$2" "$3"} |
            awk -v by="$1" -v from="${other#*=}" -v groups="$root_groups" "$awk_names"'
            $0 == by "authentication no" { print }
            /^permitrootlogin / && $2 != "yes" && (by == "password" || $2 !~ /-password$/) { print }
            /^authenticationmethods / && $0 !~ (" (any|" (by == "password" ? by : "publickey") ")( |$)") { print }
            /^authorizedkeysfile / && by == "pubkey" && !/[.]ssh\/authorized_keys( |$)|\/etc\/pve\// { print }
            /^allow(users|groups) / || by == "password" && /^listenaddress / { names[$1] = names[$1] " " $2 }
            /^(allow|deny)(users|groups) / && means_root($2) { if (/^deny/) print; else lets_in[$1] }
            /^listenaddress .*:22$/ { lets_in[$1] }
            END { for (list in names) if (!(list in lets_in)) print list names[list] }

            # means_root(USER[@HOST,...]): a name, or a network of IPv6, is taken to let root in
            # (match_user in match.c of OpenSSH).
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
            function pattern(text) {
                gsub(/[^A-Za-z0-9_*?-]/, "[.]", text)
                gsub(/[?]/, "[^ ]", text)
                gsub(/[*]/, "[^ ]*", text)
                return text
            }'
    done | sort -u | paste -s -d ';' -
}
