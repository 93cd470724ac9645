"""What the network's functions decide, run and plan. A row has its set-up, and the expected lines of output."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.messages import has_script_message
from helpers.network_text_support import INTERFACES, RESOLV_CONF, STORE, NetworkShell, flatten_tables

pytestmark = pytest.mark.not_quick

NET = "/sys/class/net"
IFACES = "/etc/net/ifaces"
CHANGE = "differs() { echo change; }; conditionally() { echo possibly; }; prints expect"
RELOAD = "put_network new; ifreload -a"
CLEAR = "clear_interface eth0 down; "
CLASSIC = "clear_interfaces; put_network new; ifup -a"
RESTART = "stop; clear_interfaces; put_network new; start"
FLUSH = "ip address flush eth0; ip link set eth0 nomaster up"
GATEWAY = "put $switch/state 'ip -4 route add default via 10.0.0.254 dev vmbr0'"
OLD_STANZA = f"put $switch/old{INTERFACES} 'iface br9'"

IFUPDOWN2 = {
    f"""{CHANGE}; prints network_files files; prints predict_network predict; guests=''
    prints report_earlier_network_change earlier
    switch_network""": [
        ("", "files"),
        ("network_lacks=route guests=tap; mkdir $switch", "change"),
        ("network_lacks=route call=check", "files; change; predict"),
        ("network_lacks=route call=verify; mkdir $switch", "earlier; files"),
        ("network_differs=network", "change"),
        ("network_differs=network guests=tap", "files; possibly"),
        ("network_differs=network guests=tap servers_lack=yes", "change"),
    ],
    """traces provide; prints network_files; prints need_nothing_lost
    need_switchable_network""": [("", "provide network bridge"), ("prints list_missing_network_state", "")],
    r"""prints new_network 10.0.0.7=10.0.0.1
    prints print_running_state 'ip address add 10.0.0.7/24\nip address add 10.9.0.1'
    predict_network; echo $future_addresses""": [("", ""), ("network_lacks=$network_state", "10.0.0.1/24 10.9.0.1/32")],
    """put $switch/is-kept; put /run/unit deactivating
    systemctl() { cat /run/unit; }; sleep() { echo wait; put /run/unit inactive; }
    await_network_change""": [("", "wait"), ("put /run/unit failed", "")],
    """put $switch/at-boot; put $switch/is-trying; prints print_misplaced_files; prints passes_test; traces save_resolver
    systemctl() { cat /run/unit; }; sleep() { echo wait; put /run/unit active; }
    try_new_network""": [
        ("put /run/unit activating; put $switch/state", "wait; save_resolver last"),
        ("put /run/unit active", ""),
    ],
    """resolver_after_rollback""": [("", ""), (f"put {STORE}/resolv.first; rm {RESOLV_CONF}", "")],
    """prints ip 'default via 10.0.0.254 dev eth0'
    is_silent_gateway 10.0.0.254 && echo silent""": [("", ""), ("failing ping", "silent")],
    f"""put $switch/new{IFACES}/eth0/ipv4route 'default # comment'
    print_new_lines""": [("", "default # comment"), ("call=rollback", "")],
    """print_test_seconds""": [
        ("", "180"),
        ("activate=reboot", "240"),
        ("put /run/watchdog-mux.active", "30"),
        ("put /run/watchdog-mux.active; confirm_within=10", "10"),
    ],
    """put $switch/state; prints ip 'default via 10.0.0.253'; network_peers='10.0.0.2 10.0.0.3'
    answers() { [ "$1" != 10.0.0.3 ]; }; prints print_configured_gateways 10.9.0.254; prints print_running_state
    print_test_addresses 10.0.0.99 | sort""": [
        ("", "10.0.0.2; 10.0.0.253; 10.0.0.99"),
        (f"{GATEWAY}; activate=reboot", "10.0.0.254 vmbr0"),
        ("call=rollback", "10.9.0.254"),
        ("call=rollback; prints print_configured_gateways", "10.0.0.2; 10.0.0.253; 10.0.0.99"),
        ("call=rollback; prints print_running_state 'default via 10.9.0.254 dev'", "10.0.0.2; 10.0.0.253; 10.0.0.99"),
    ],
    """goes_down br9 && echo down""": [
        (OLD_STANZA, ""),
        ("call=rollback", ""),
        (f"{OLD_STANZA}; call=rollback", "down"),
        (f"{OLD_STANZA}; cp -r $switch/old $switch/new; call=rollback", ""),
        (f"put {INTERFACES} 'iface br9'", ""),
        (f"put {INTERFACES} 'iface br9'; is_classic=yes", "down"),
    ],
    """traces clear_interface put_network; in_own_unit() { echo "$@"; }; prints resolvconf
    network_interfaces=eth0 files=new; put $switch/state 'ip address add 10.0.0.1/24 dev eth0'; put $switch/before
    change_network $files""": [
        ("", RELOAD),
        (
            "files=old; put $switch/before 'ip link set eth0 up'",
            "clear_interface eth0 up; put_network old; ifreload -a",
        ),
        ("put $switch/state", CLEAR + RELOAD),
        ("add_port eth0 br9", CLEAR + RELOAD),
        ("put $switch/before 'add valid_lft 9 dev eth0'", CLEAR + RELOAD),
        ("put $switch/before 'add valid_lft 9 dev eth0'; put $switch/state 'set eth0 master vmbr0'", RELOAD),
        ("prints ip 'global eth0:1'; put $switch/state 'set eth0 master vmbr0'", CLEAR + RELOAD),
        (f"put {INTERFACES} 'iface eth8' 'iface eth9'; mkdir {NET}/eth9", rf"{RELOAD} -X ^eth9\Z"),
        ("prints query_interfaces 'eth0 eth9'", f"{RELOAD}; ifup eth0"),
        ("prints query_interfaces eth9; is_classic=yes; traces change_by_classic", "change_by_classic new; ifup eth9"),
    ],
    r"""traces clear_interfaces put_network; in_own_unit() { echo "$@"; }; prints ifquery 'lo=lo\neth0=eth0'
    put $switch/state route
    change_by_classic new""": [
        ("", f"ifdown eth0; {CLASSIC}; ifup eth0"),
        (f"mkdir {NET}/vmbr0", f"ifdown eth0; ifdown --force vmbr0; {CLASSIC}; ifup eth0"),
        ("put $switch/up eth0 eth9; rm $switch/state", f"ifdown eth0; {CLASSIC}; ifup eth9"),
    ],
    """traces ip dhclient
    clear_interface eth0 up""": [
        ("", FLUSH),
        (f"rm -r {NET}/eth0", ""),
        ("put /run/dhclient.eth0.pid", f"dhclient -x -pf /run/dhclient.eth0.pid eth0; {FLUSH}"),
    ],
    """plan_clear_interface eth0 up | cut -d ' ' -f 2""": [
        ("", "ip; ip; sysctl"),
        (f"rm -r {NET}/eth0", ""),
        ("put /run/dhclient.eth0.pid", "dhclient; ip; ip; sysctl"),
    ],
    """prints plan_clear_interface clear; network_interfaces=eth0; prints can_stay; prints print_restorable_state
    prints ifquery eth0=eth0; is_classic=''
    plan_network_commands""": [
        ("", "run ifreload -a"),
        ("failing can_stay", "clear; run ifreload -a"),
        ("failing can_stay; prints resolvconf", "clear; run resolvconf -d eth0.inet; run ifreload -a"),
        ("prints query_interfaces 'eth0 eth9'", "run ifreload -a; may-run ifup eth0"),
        ("prints query_interfaces eth9; prints plan_classic_commands; is_classic=yes", "may-run ifup eth9"),
    ],
    """prints ip 'inet 10.0.0.1/24 scope global eth0:1'
    can_stay eth0 'ip link set eth0 master vmbr0' '' && echo stays""": [
        ("", ""),
        ("prints ip 'inet 10.0.0.1/24 scope global eth0'", "stays"),
        (f"rm -r {NET}/eth0", "stays"),
    ],
    """traces plan_clear_interface; prints ifquery
    plan_classic_commands""": [
        ("", "run ifdown; plan_clear_interface eth0 down; run ifup -a"),
        (f"mkdir {NET}/vmbr0; network_interfaces=vmbr0", "run ifdown; may-run ifdown --force vmbr0; run ifup -a"),
    ],
    r"""prints plan_network_commands run; change_difference=route network_state=route network_bridges='vmbr0 br9'
    prints ip '2: vmbr0:\n3: br9:\n4: eth9:'
    prints list_future_addresses ''
    describe_switch_over | sed '1,3d; s/^info .*/info/'""": [
        ("", "info; run; down br9; info"),
        ("plan_from=plan", ""),
        ("activate=reboot network_differs=network", ""),
    ],
    r"""prints plan_network_commands; prints new_network 10.0.0.7=10.0.0.1; change_difference='' network_differs=network
    prints print_restorable_state ''
    describe_switch_over | sed -n 's/^mark keeps-address //p'""": [
        ("", "10.0.0.1"),
        ("prints print_restorable_state 'ip address add 10.9.0.1/24 dev eth9'", "10.0.0.1; 10.9.0.1"),
        ("prints print_restorable_state 'ip address add 10.9.0.1/24 valid_lft 60 dev eth9'", "10.0.0.1"),
        ("prints print_restorable_state 'ip address add 10.0.0.7/24 dev vmbr0'", "10.0.0.1"),
        ("prints new_network 10.0.0.1=10.0.0.1", "10.0.0.1"),
        ("activate=reboot", ""),
    ],
    """prints within wait; prints print_missing_state 'ip route add default via 10.0.0.254'; ip() { echo "$2"; }
    run_missing file""": [("", "replace; wait; replace; replace")],
    """put /run/state 'ip -6 route add default src fd00::1'; print_missing_state() { cat "$1"; }
    are_route_sources_ready /run/state && echo ready""": [
        ("", "ready"),
        ("prints ip tentative", ""),
        ("prints ip 'tentative dadfailed'", "ready"),
    ],
    """print_rule_removals() { echo "undo ${1##*/}"; echo 'in both'; }
    put $switch/filters 'iptables *nat' 'iptables -A POSTROUTING -j MASQUERADE' 'iptables COMMIT'
    print_repair_commands $files | grep -o -E '^(undo .*|in both|iptables-restore)'""": [
        ("files=new", "undo old"),
        ("files=old; put $switch/before up", "undo new; iptables-restore"),
    ],
    """print_configured_mtus() { if [ "$1" = $switch/old ]; then echo eth0 eth9; fi; }
    print_original_state""": [
        ("", "ip link set eth0 mtu 1500"),
        (f"put {STORE}/links 'eth0 mtu 1400' 'eth1 down'", "ip link set eth0 mtu 1400; ip link set eth1 down"),
        ("prints print_configured_mtus eth0", ""),
        (f"mkdir {NET}/eth0/bridge", ""),
        (f"mkdir {NET}/eth0/bonding", ""),
        ("put /proc/net/vlan/eth0", ""),
    ],
    """print_resolver_state""": [
        ("prints resolvconf", "resolver static"),
        ("servers_lack=yes", ""),
        (
            "prints resolvconf; put /etc/network/if-up.d/resolvconf; put /run/resolvconf/interface/eth0 'domain a'",
            "resolver search a",
        ),
    ],
    """prints has_resolvconf; server=10.0.0.53
    prepare_resolvconf_for $server; echo ${servers_lack:-}""": [
        ("", "yes"),
        ("server=10.0.0.9", ""),
        ("failing has_resolvconf", ""),
    ],
    """prints has_resolvconf; put /run/resolvconf/interface/vmbr0.inet 'nameserver 10.0.0.9'
    prepare_resolvconf_order vmbr0 10.0.0.53; echo ${servers_lack:-}""": [
        ("", "yes"),
        ("failing has_resolvconf", ""),
        (f"put {RESOLV_CONF} 'nameserver 10.0.0.53'", ""),
        ("rm -r /run/resolvconf", ""),
    ],
    """want_content() { echo "${2%x}"; }; prints same same; server=10.0.0.9 search=''
    want_resolv_conf_without_resolvconf $server "$search" example.org""": [
        ("", ""),
        (f"put {STORE}/written{RESOLV_CONF}", "same"),
        (f"put {STORE}/written{RESOLV_CONF}; phase=need", ""),
        ("server=10.0.0.53", "search example.org; nameserver 10.0.0.53"),
        ("server=10.0.0.53; prints has_resolvconf", ""),
        ("search=lan", "search lan; nameserver 10.0.0.9"),
        ("search=lan; prints print_resolver_generator dhcpcd", ""),
    ],
    f"""{CHANGE}; prints same same; prints iptables
    want_command iptables -A INPUT""": [
        ("", "same"),
        ("network_differs=network", "same; possibly"),
        ("failing iptables; is_network_reloaded=yes", "possibly"),
    ],
    """prints is_member; prints parse_link_states '2 1 0'; corosync_links='pve1 1 10.9.0.1'; prints ip '2: eth0'
    carries_dead_corosync_link eth0 && echo yes""": [
        ("", "yes"),
        ("failing is_member", ""),
        (f"put {NET}/eth0/carrier 1", ""),
        ("prints ip '3: br9'", ""),
        ("prints ip '3: br9'; add_port eth0 br9", "yes"),
        (f"prints ip '3: br9'; add_port eth0 br9; put {NET}/br9/carrier 1", ""),
    ],
    """prints ip '5: v5@eth0: <UP> vlan id 5'
    print_dependents eth0 eth1 | cut -d ' ' -f 3""": [
        ("", ""),
        ("network_bridges=''", "v5"),
        ("network_state=''", ""),
        (f"network_state=''; mkdir {NET}/eth0/bridge", "v5"),
    ],
}

ETCNET = {
    """traces clear_interfaces put_network in_own_unit logged; control_network_service() { echo "$1"; }
    put $switch/before 'ip link set eth9 up'
    change_network new""": [
        ("", RESTART),
        (f"put {IFACES}/eth9/options", f"{RESTART}; in_own_unit ifup eth9; logged ip link set eth9 up"),
        (f"put {IFACES}/eth9/options; prints ip UP", RESTART),
    ],
    """network_unit=network; prints timeout start
    systemctl() { case $1 in is-active) echo "$state" ;; kill) echo kill; state=failed ;; esac; }
    control_network_service start""": [("state=active", "start"), ("state=activating", "kill; start")],
    f"""network_interfaces=eth0; mkdir -p {IFACES}/eth0; prints new_network; prints path_differs mkdir
    want_content() {{ echo write $on_change; }}; prints want_absent remove; prints same same; prints point skip
    prints want_link_files links
    network_files""": [
        ("", ""),
        (f"rmdir {IFACES}/eth0; wants_port_macs=yes", "links; mkdir"),
        (f"put {IFACES}/eth0/ipv4address", "remove"),
        (f"put {IFACES}/eth0/ipv4address; put {IFACES}/eth0/selectprofile", "skip"),
        (f"put {IFACES}/eth0/selectprofile; phase=need", ""),
        ("prints new_network eth0/options:TYPE=eth", "write network"),
        ("prints new_network eth0/resolv.conf:search", "write"),
        ("call=check files_text='eth0/options unchanged complete'", "same"),
    ],
    """prints udevadm 242; prints want_file write
    want_link_files""": [
        ("", "write"),
        ("prints udevadm 241", ""),
        ("network_state=''", ""),
        ("add_port eth0 vmbr0", ""),
        ("add_port eth0 vmbr0; put /etc/systemd/network/90-vmbr0.link", "write"),
    ],
    f"""mkdir -p {IFACES}; cd {IFACES}
    files_of eth0 vmbr0 | cut -d : -f 2""": [
        ("put eth0/ipv4route moved; put eth9/ipv4route stays; put eth9.bak/ipv4route backup", "stays"),
        ("put eth0/fw/INPUT rule", ""),
        ("put eth0/options CONFIG_FW=yes", ""),
        ("put eth0/fw/INPUT rule; put eth0/options CONFIG_FW=yes", "CONFIG_FW=yes; rule"),
        ("put tun0/options TYPE=iptun HOST=eth0; put br9/options HOST=eth9", "HOST=eth0"),
    ],
    """traces provide; phase=need
    want_resolver vmbr0""": [
        ("prints network_file 'vmbr0/resolv.conf:nameserver 10.0.0.9'", ""),
        ("prints network_file 'vmbr0/resolv.conf:nameserver 10.0.0.53'", "provide network bridge"),
    ],
    """describe_pass_on_name_servers vmbr0 file | sed 1d | cut -d ' ' -f 2""": [
        ("", "install"),
        ("put /sbin/resolvconf; chmod +x /sbin/resolvconf", "resolvconf; resolvconf"),
    ],
}


@pytest.mark.parametrize(
    ("manager", "commands", "lines"),
    [
        pytest.param(manager, *case, id=f"{manager}: {name}")
        for manager, tables in (("ifupdown2", IFUPDOWN2), ("etcnet", ETCNET))
        for name, case in flatten_tables(tables).items()
    ],
)
def test_exactly_these_lines_are_printed(tmp_path: Path, manager: str, commands: str, lines: str) -> None:
    result = NetworkShell(tmp_path, manager).run(commands)
    assert "; ".join(result.stdout.strip().splitlines()) == lines, result.stderr


MESSAGES = {
    """put $switch/must-answer 10.0.0.99; login=10.0.0.99 seconds=180
    announce_network_change "$login" $seconds""": [
        ("", "net.switching"),
        ("login='' seconds=30", "switch.watchdog net.switching"),
        ("login=10.0.0.98 confirm=manual", "switch.mute net.switching switch.confirm"),
    ],
    """warn_of_network_change""": [
        ("", ""),
        ("put /run/watchdog-mux.active", "switch.watchdog"),
        ("put /run/watchdog-mux.active; activate=reboot", "switch.ends_run"),
    ],
    """digest=own; warn_of_cancelled_network_change""": [
        ("", ""),
        ("put $switch/is-for-reboot; put $switch/script.sh \"digest='own'\"", ""),
        ("put $switch/is-for-reboot; put $switch/script.sh \"digest='other'\"", "switch.cancels"),
    ],
    """end_until_reboot 9""": [("", "switch.reboot_do"), ("confirm=manual", "switch.confirm_boot switch.reboot_do")],
    """report_earlier_network_change""": [
        ("put $switch/is-for-reboot", "switch.reboot"),
        ("put $switch/is-kept", "switch.was_kept"),
        ("put $switch/is-restored", "switch.was_reverted"),
        ("put $switch/is-trying", "switch.undecided"),
    ],
    """check_pending_interfaces""": [("", ""), (f"put {INTERFACES}.new", "net.no_new_failed")],
    """prints print_broken_references
    need_unused_nic eth0 vmbr0""": [
        ("put /etc/cloud/cloud.cfg eth0", "net.unknown_files"),
        ("put /etc/cloud/cloud.cfg eth0; put /etc/cloud/cloud-init.disabled", ""),
        ("put /etc/app.conf eth0; prints print_broken_references line", ""),
        ("prints print_running_state 'ip address add 10.9.0.1/24 dev eth0'", "net.by_hand"),
    ],
    """prints print_broken_references; prints print_unreachable_routes; put /etc/app.conf 10.0.0.1
    need_unused_address 10.0.0.1 10.0.0.7""": [
        ("", "net.unknown_files"),
        ("prints ip '3: br9'; prints print_broken_references line", "net.keeps_old"),
    ],
    """phase=need; add_port eth0 bond9; ip() { case $* in *br9*) echo '3: br9 inet' ;; esac; }
    need_free eth0 vmbr0""": [("add_port bond9 br8", "need.nic_free_do"), ("add_port bond9 br9", "need.nic_uplink_do")],
    f"""phase=need address=10.5.0.1; add_port eth0 br9; filtering={NET}/br9/bridge/vlan_filtering
    need_vlan_beside_bridge eth0 5 $address""": [
        ("", "vlan.guest_tag"),
        ("address=''", ""),
        ("call=verify", ""),
        (f"rm -r {NET}/eth0/brport", ""),
        ("put $filtering 1; prints bridge 'eth0 5'", "vlan.not_for_guests"),
        ("put $filtering 1; prints bridge 'eth0 50'", ""),
    ],
    """call=check; prints resolvconf
    expect_nameservers_first vmbr0 10.0.0.53""": [
        ("", ""),
        ("put /etc/resolvconf.conf name_servers=10.0.0.9", "net.nameservers_first_do"),
    ],
}
MESSAGE_CASES = flatten_tables(MESSAGES)
MESSAGE_KEYS = {key for _, keys in MESSAGE_CASES.values() for key in keys.split()}


@pytest.mark.parametrize(("commands", "keys"), MESSAGE_CASES.values(), ids=MESSAGE_CASES)
def test_exactly_these_messages_are_printed(tmp_path: Path, commands: str, keys: str) -> None:
    output = NetworkShell(tmp_path).run(commands).stdout
    assert {key for key in MESSAGE_KEYS if has_script_message(output, key)} == set(keys.split()), output


def test_the_log_of_a_network_change_has_each_command(tmp_path: Path) -> None:
    result = NetworkShell(tmp_path).run("failing ifreload; logged ifreload -a")
    assert (result.status, result.stderr.splitlines()[:1]) == (1, ["+ ifreload -a"])
