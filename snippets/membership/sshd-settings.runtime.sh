# --- The effective settings of sshd
# SETTINGS are the output of "sshd -T": lines "keyword value", with the keyword in lower case. A "blocker" is a line
# that names a setting or an account state which prevents a login.
{!# print_login_connection prints "CLIENT PORT SERVER PORT" for the login of this run. #!}

# print_sshd_settings USER ADDRESS [OPTION VALUE]: prints the effective sshd settings for a login from that address. All
# connection parameters are given, because sshd prints nothing if a Match block needs a missing one (match_cfg_line in
# OpenSSH 7.9).
print_sshd_settings() {
    consult /usr/sbin/sshd -T -ddd -C "user=$1,host=$2,addr=$2,$(print_sshd_endpoint "$2")" \
        ${3:+"$3" "$4"} 2>&1 | read_sshd_settings 2>/dev/null # "grep -q" may close the pipe early
}

# print_sshd_endpoint ADDRESS: prints "laddr=ADDRESS,lport=PORT", where a client with that address reaches sshd. The
# administrator does so where the login of this run did. Other nodes use port 22.
print_sshd_endpoint() {
    case "${other_nodes:-} =0.0.0.0 " in
        *"=$1 "*) ;; # another node, or an unknown client
        *)
            print_login_connection | awk -v client="$1" '$1 == client { print "laddr=" $3 ",lport=" $4 }' |
                grep . && return 0
            ;;
    esac
    reached_at=$(ip route get "$1" 2>/dev/null | sed -n 's/^[0-9].* src \([^ ]*\).*/\1/p')
    printf 'laddr=%s,lport=22\n' "${reached_at:-0.0.0.0}"
}

# list_login_blockers USER ADDRESS pubkey|password [OPTION VALUE]: prints the settings that would block this login if
# sshd ran with the option. The address 0.0.0.0 stands for an unknown one.
list_login_blockers() {
    print_sshd_settings "$1" "$2" ${4:+"$4" "$5"} | select_login_blockers "$1" "$2" "$3"
}

# select_login_blockers USER ADDRESS pubkey|password <SETTINGS: does the same for settings that have already been read.
select_login_blockers() {
    awk -v user="$1" -v client="$2" -v method="$3" -v groups=" $(id -Gn "$1") " '
        BEGIN {
            method_pattern = "keyboard-interactive[^ ,]*"
            if (method == "pubkey") method_pattern = "publickey"
            if (method == "password") method_pattern = "password"
        }
        $0 == method "authentication no" { print }
        /^permitrootlogin / && user == "root" && $2 != "yes" && (method != "pubkey" || $2 !~ /-password$/) { print }
        /^authenticationmethods / && $0 !~ (" (any|" method_pattern ")( |$)") { print }
        /^authorizedkeysfile / && method == "pubkey" && !/[.]ssh\/authorized_keys( |$)|\/etc\/pve\// { print }
        /^deny(users|groups) / && means_user($2) { print }

        # These lists have a line for each entry, and block the login unless one entry allows it.
        /^allow(users|groups) / || method == "password" && /^listenaddress / { entries[$1] = entries[$1] " " $2 }
        /^allow(users|groups) / && means_user($2) { allows_login[$1] = 1 }
        /^listenaddress .*:22$/ { allows_login[$1] = 1 }
        END { for (list in entries) if (!(list in allows_login)) print list entries[list] }

        # means_user(USER[@HOST,...]): returns whether the entry matches the user. A host name or an IPv6 network is
        # assumed to allow the login (OpenSSH, match_user in match.c).
        function means_user(entry,    part, host, i, is_meant) {
            if ($1 ~ /groups$/) return groups ~ " " pattern(entry) " "
            split(entry, part, "@")
            if (user !~ "^" pattern(part[1]) "$") return 0
            for (i = split(part[2], host, ","); i > 0; i--) {
                is_excepted = sub(/^!/, "", host[i])
                is_match = is_within(client, host[i]) || client ~ "^" pattern(host[i]) "$"
                is_undecidable = host[i] ~ /[a-zA-Z:]/ || client == "0.0.0.0"
                if (!is_match && is_undecidable) is_match = is_excepted ? $1 ~ /^deny/ : $1 ~ /^allow/
                if (is_match && is_excepted) return 0
                if (is_match) is_meant = 1
            }
            return part[2] == "" || is_meant
        }
        # is_within(A.B.C.D, A.B.C.D/PREFIX): compares each octet without its host bits, which the division drops.
        function is_within(address, network,    octet, network_part, prefix, i, size) {
            if (split(address, octet, ".") != 4 || split(network, network_part, /[.\/]/) != 5) return 0
            prefix = network_part[5]
            for (i = 1; i <= 4; i++) {
                for (size = 1; prefix < 8 * i && size < 256; prefix++) size *= 2
                if (int(octet[i] / size) != int(network_part[i] / size)) return 0
            }
            return 1
        }
        # pattern(TEXT): turns the wildcards of sshd into a regular expression.
        function pattern(text) {
            gsub(/[^A-Za-z0-9_@*?-]/, "[.]", text)
            gsub(/[?]/, "[^ ]", text)
            gsub(/[*]/, "[^ ]*", text)
            return text
        }'
}

# list_session_blockers <SETTINGS: prints the other settings that break root's key logins. Between nodes, Proxmox VE
# uses port 22, root's RSA key and the RSA host key (PVE/SSHInfo.pm; PVE/Cluster/Setup.pm: ssh_create_node_known_hosts).
list_session_blockers() {
    # "getent hosts" would wait for an unreachable DNS server even if /etc/hosts has the name.
    node_name_address=$(getent ahosts "$node" | awk '{ print $1; exit }')
    reached=$(print_login_connection | awk '{ print $3 }') # the address at which the login of this run has arrived
    awk -v own="$node_name_address" -v reached="$reached" -v node="$node" -v is_cluster="${other_nodes:+1}" '
        # The type of a key precedes its data. A single node does not need its own key.
        part == "keys" && /^[^#]/ && (is_cluster || $NF != "root@" node) {
            for (i = 2; i <= NF; i++) if ($i ~ /^AAAA/) key_types[$(i - 1)]
        }
        part == "keys" { next }
        /^(forcecommand|chrootdirectory) / && $2 != "none" { print $1 }
        /^(maxsessions 0|maxauthtries 0|refuseconnection yes)$/ { print }
        /^revokedkeys / && $2 != "none" && (getline line <$2) < 0 { print $0 ": the file is missing" }
        /^pubkeyaccepted/ { accepted = "," $2 ","; gsub(/,rsa-sha2-[0-9]+/, ",ssh-rsa", accepted) }
        is_cluster && /^hostkeyalgorithms / && "," $2 "," !~ /,(ssh-rsa|rsa-sha2-[0-9]+),/ { print $1 " lacks RSA" }
        /^hostkey .*_rsa_key$/ { has_rsa_host_key = 1 }
        /^listenaddress / && (!is_cluster || /:22$/) {
            sub(/:[0-9]+$/, "", $2)
            gsub(/[][]/, "", $2)
            listens[$2]
        }
        END {
            for (type in key_types)
                if (accepted != "" && !index(accepted, "," type ",")) print "pubkeyacceptedalgorithms lacks " type
            if (is_cluster && !has_rsa_host_key) print "hostkey lacks the RSA key"
            if (is_cluster || reached == "") require_address(own)
            require_address(reached)
        }
        function require_address(address) {
            if (address == "" || address in listens || (address ~ /:/ ? "::" : "0.0.0.0") in listens) return
            print "listenaddress and port lack " address (is_cluster ? ":22" : "")
        }' part=keys "$(existing /root/.ssh/authorized_keys)" part=settings -
}

# list_account_blockers USER SSHD-SETTINGS: prints the states of the account that block even key logins: with PAM an
# expired password (check_shadow_expiry in pam_unix), without it a locked one, and a missing shell (allowed_user in
# OpenSSH's auth.c).
list_account_blockers() {
    login_shell_path=$(get_account_field passwd "$1" 7)
    if [ ! -f "${login_shell_path:-/bin/sh}" ] || [ ! -x "${login_shell_path:-/bin/sh}" ]; then
        printf '%s\n' {{ m("account.shell_missing", shell=v("$login_shell_path")) }}
    fi
    case $2 in
        *'usepam no'*) case $(get_account_field shadow "$1" 2) in '!'*) printf '%s\n' {{ m("account.locked") }} ;; esac ;;
        *) if is_password_expired "$1"; then printf '%s\n' {{ m("account.aged", name=v("$1")) }}; fi ;;
    esac
}

# is_password_expired USER: returns whether the password is too old, or is marked to be changed at the next login.
is_password_expired() {
    getent shadow "$1" | awk -F : -v today="$(($(date +%s) / 86400))" '
        { changed_on = $3; maximum_age = $5 }
        changed_on == "0" { is_aged = 1 }
        changed_on != "" && maximum_age ~ /^[0-9]+$/ && today - changed_on > maximum_age + 0 { is_aged = 1 }
        END { exit !is_aged }'
}

# note_login_blockers USER: warns if sshd seems to reject the user's keys. It is no failure, because a Match block may
# allow them from some addresses.
note_login_blockers() {
    if [ "$phase" != want ] || ! id "$1" >/dev/null 2>&1; then return 0; fi
    key_blockers=$(list_login_blockers "$1" 0.0.0.0 pubkey | paste -s -d ';' -)
    if [ -n "$key_blockers" ]; then note "also: "{{ m("key.blocked", name=v("$1"), found=v("$key_blockers")) }}; fi
}
