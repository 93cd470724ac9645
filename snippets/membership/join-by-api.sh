# ---------------------------------------------------------------------------
# Joining through the API. The member is identified by its certificate, and its root password is entered once.
# $member_print is the fingerprint to expect: that of --fingerprint, or else $stated_print, that of the description.
# A failed test sets $wrong to the fault and $wrong_do to the fix. The chapter "joining" lists the member's state lines.
# CHAPTER join-by-api {{ digest }}

# want_joined_by_api ADDRESS MEMBER FINGERPRINT [OPTION...]: ensures that this node is in the cluster, by joining
# through the member's API.
want_joined_by_api() {
    join_address=$1 join_member=$2 stated_print=$3 member_print=${fingerprint:-$3}
    shift 3
    join_method=api join_options=$*
    if [ "$phase" = need ]; then
        need_joinable
        need_right_member
    elif is_member; then
        same {{ m("cluster.member", cluster=v("$cluster")) }}
    else
        set -- --fingerprint "${member_print:-FINGERPRINT}" "$@"
        differs {{ fault("cluster.not_member", cluster=v("$cluster")) }} {{ m("cluster.name", cluster=v("$cluster")) }} \
            {{ m("cluster.to_run", command=v("pvecm add $join_address $*")) }} '' join_by_api "$@"
        predict_membership join
    fi
}

# describe_join_by_api --fingerprint VALUE [OPTION...]: describes a join through the API, for a plan. The member may get
# its certificate only after the plan is made, so the fingerprint is left to need_right_member.
describe_join_by_api() {
    shift 2
    print_join_details /access/groups/pvegen-join --fingerprint FINGERPRINT "$@"
}

# need_right_member: requires that the member presents the expected certificate, and that the password can be obtained.
need_right_member() {
    if [ "$call" != apply ] || is_member; then return 0; fi
    if [ -z "${password:+known}" ] && ! { true </dev/tty; } 2>/dev/null; then
        need_failed {{ fault("api.no_terminal") }} {{ m("api.no_terminal_do") }}
    fi
    if is_right_member; then
        point ok "$step: "{{ m("api.certificate", member=v("$join_member")) }}
        if [ "$bad" = 0 ] && has_own_address; then need_member_by_api; fi
    else
        need_failed "$wrong" "$wrong_do"
    fi
}

# need_member_by_api: requires that this node may join through the member, whose certificate has been verified.
need_member_by_api() {
    ask_member_password
    ask_by_api
    if judge_member; then
        need_open_links
    else
        need_failed "$wrong" "$wrong_do"
    fi
}

# ask_member_password: prompts for the member's root password, unless this run already has it.
ask_member_password() {
    ask_password {{ m("api.asks", member=v("$join_member")) }} {{ m("api.prompt", member=v("$join_member")) }}
}

# is_right_member: returns whether the member presents the expected certificate; if not, $wrong says why. The member is
# contacted only once this node has its described address.
is_right_member() {
    wrong=''
    if [ -z "$member_print" ]; then
        wrong={{ m("api.no_fingerprint", member=v("$join_member")) }} wrong_do={{ m("api.no_fingerprint_do", member=v("$join_member"), again=v("$again")) }}
    elif [ "${stated_print:-$member_print}" != "$member_print" ]; then
        wrong={{ m("api.two_fingerprints", member=v("$join_member"), stated=v("$stated_print"), given=v("$member_print")) }} wrong_do={{ m("api.compare_do", member=v("$join_member")) }}
    elif [ "$phase" = need ] && ! has_own_address; then
        return 0
    elif ! shows_certificate "$join_address" "$member_print"; then
        wrong={{ m("api.other_certificate", member=v("$join_member"), found=v("$shown_print"), wanted=v("$member_print")) }} wrong_do={{ m("api.compare_do", member=v("$join_member")) }}
        if [ -z "$shown_print" ]; then
            wrong={{ m("api.silent", member=v("$join_member")) }} wrong_do={{ m("api.silent_do", member=v("$join_member"), address=v("$join_address")) }}
            find_path_fault "$join_member" "$join_address" 8006 ||
                find_refused_port "$join_member" "$join_address" 8006 pveproxy
        fi
    elif ! answers_large_request; then
        find_path_fault "$join_member" "$join_address" 8006
    fi
    [ -z "$wrong" ]
}

# answers_large_request: returns whether the member's API responds to a request that needs large packets. The login can
# work without them, but the response to a join would be lost after the member has added this node.
answers_large_request() {
    printf 'GET /api2/json/access/domains HTTP/1.0\r\nX-Padding: %04000d\r\n\r\n' 0 2>/dev/null |
        connect_to_pveproxy "$join_address" -quiet | grep -q '^HTTP/'
}

{!# $member_said gets the member's state as lines "KEY VALUE", such as "votes 2", which get_member_value reads.
    $answer is "in" if the login has worked, and otherwise "out". judge_member decides on these two variables. #!}
# ask_by_api: queries the member like ask_member, through the API. The machine ID is not available that way; the host
# keys are, if sshd is running.
ask_by_api() {
    member_said=$(ask_api look; ssh-keyscan -T "$limit_ssh" "$join_address" 2>/dev/null)
    member_said=$(
        printf '%s\n' "$member_said" | grep -v -e '^corosync.conf '
        if ! member_state_matches '^corosync.conf'; then echo quorum-unread; fi
        list_member_quorum_facts
    )
    login=$(get_member_value login) # an HTTP status, "second-factor" or "-"
    answer=out
    case $login in
        200) answer=in ;;
        401)
            wrong={{ m("api.wrong_password", member=v("$join_member")) }} wrong_do={{ m("api.wrong_password_do", member=v("$join_member")) }}
            ;;
        second-factor)
            wrong={{ m("api.second_factor", member=v("$join_member")) }} wrong_do={{ m("api.second_factor_do") }}
            ;;
        *)
            wrong={{ m("api.no_ticket", member=v("$join_member"), status=v("${login:--}")) }} wrong_do={{ m("api.silent_do", member=v("$join_member"), address=v("$join_address")) }}
            find_path_fault "$join_member" "$join_address" 8006
            ;;
    esac
}

{!# "look" reads the member's state. "lock" and "unlock" take and release the lock that lets one node join at a
    time. #!}
# ask_api look|lock|unlock: logs in to the member with Proxmox VE's API client, which checks the verified fingerprint,
# and prints lines like those of ask_member. The password is passed through a pipe.
ask_api() {
    # shellcheck disable=SC2016 # for perl
    with_password timeout 100 perl -MPVE::APIClient::LWP -e '
        my ($purpose, $host, $fingerprint, $node, $member_name) = @ARGV;
        chomp(my $password = <STDIN>);
        my $api = PVE::APIClient::LWP->new(username => "root\@pam", password => $password, host => $host,
            cached_fingerprints => { $fingerprint => 1 }, timeout => 35); # pveproxy waits 30 s for the system report
        my $login = eval { $api->login() };
        my ($error, $login_time) = ($@, time);
        # Newer clients prompt for a second factor themselves, on a terminal.
        my $needs_second_factor = $error =~ /TFA|U2F/ || $login && $login->{NeedTFA};
        if ($error || $needs_second_factor) {
            print "login ", ($needs_second_factor ? "second-factor" : ref $error && $error->{code} || "-"), "\n";
            exit;
        }
        # The lock is a group whose comment names its holder. Creating it fails if it exists.
        if ($purpose ne "look") {
            eval { $api->post("access/groups", { groupid => "pvegen-join", comment => $node }) } if $purpose eq "lock";
            my $holder = eval { $api->get("access/groups/pvegen-join")->{comment} } // "";
            $api->delete("access/groups/pvegen-join") if $purpose eq "unlock" && $holder eq $node;
            print "holder $holder\n";
            exit;
        }
        print "version ", $api->get("version")->{version}, "\n";
        # Use the format of /etc/pve/.members.
        print "members ", join(",", map {
            $_->{type} eq "cluster" ? qq("cluster":{"name":"$_->{name}","quorate":$_->{quorate}})
                : sprintf(q("%s":{"online":%d,"ip":"%s"}), $_->{name}, $_->{online} // 0, $_->{ip} // "")
        } @{ $api->get("cluster/status") }), "\n";
        my $votes = 0;
        for my $member (@{ $api->get("cluster/config/nodes") }) {
            /^(ring\d)_addr$/ && print "$1 $member->{$_}\n" for keys %$member;
            $votes += $member->{quorum_votes} // 1;
        }
        print "votes $votes\n";
        # Use the format of read_member_ha.
        print "ha /resource $_->{sid}\n" for @{ $api->get("cluster/ha/resources") };
        my $ha = $api->get("cluster/ha/status/manager_status");
        print "ha /disarm/state ", $ha->{manager_status}{disarm}{state} // "-", "\n";
        print "ha /$_ ", $ha->{manager_status}{$_} // 0, "\n" for qw(master_node timestamp);
        print "ha /$_ ", $ha->{lrm_status}{ $ha->{quorum}{node} }{$_} // "-", "\n" for qw(mode state);
        eval { print "/etc/pve/nodes/$_->{node}/$_->{vmid}.conf\n" for @{ $api->get("cluster/resources", { type => "vm" }) } };
        print "storage $_->{storage} ", $_->{nodes} || "-", "\n"
            for grep { $_->{storage} =~ /^local-/ } @{ $api->get("storage") };
        print "firewall-enable ", $api->get("cluster/firewall/options")->{enable} // 0, "\n";
        # Only the system report has the quorum section of corosync.conf (PVE::Report).
        my $report = eval { $api->get("nodes/$member_name/report") } // "";
        my ($conf) = $report =~ m{^# cat /etc/pve/corosync[.]conf.*?\n(.*?)(?:^==== |\z)}ms;
        print "corosync.conf $_\n" for split /\n/, $conf // "";
        print "ceph-fsid $1\n" if $report =~ m{^# cat /etc/ceph/ceph[.]conf\n(?:(?!^# ).)*?^\s*fsid\s*=\s*(\S+)}ms;
        # Without the report, only a running QDevice daemon shows (status in PVE::API2::ClusterConfig).
        print "qdevice yes\n" if !$conf && eval { $api->get("cluster/config/qdevice")->{Model} };
        # The ticket contains the time, in hexadecimal seconds since 1970: "PVE:root@pam:6745A3F0::...".
        print "time ", hex((split /:/, $login->{ticket})[2]) + time - $login_time, "\nlogin 200\n"' \
        "$1" "$join_address" "$member_print" "$node" "$join_member" 2>/dev/null
}
