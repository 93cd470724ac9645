"""Bridge filtering is refused where foreign FORWARD rules would cut off guests."""

from __future__ import annotations

import random
import re
from pathlib import Path
from typing import NamedTuple

import pytest
from helpers.awk_support import AWKS, run_awk
from helpers.firewall_node_support import CLUSTER_FW, DISABLED, ENABLED, HOST_FW, make_member, run_on_member
from helpers.messages import has_failure, has_script_message
from helpers.shell_runner import ShellRunner
from scripts import support

pytestmark = pytest.mark.not_quick

PARTS = ("main", "rules", "iptables", "nftables", "marks", "nat")
PROGRAM = ("shared/words", "shared/addresses", *(f"firewall/bridges/{name}" for name in PARTS))
# vmbr1 is VLAN-aware, vmbr2 has no physical port, and vmbr3 belongs to Open vSwitch.
LINKS = r"""2: eno1: <UP> master vmbr0 \    bridge_slave state forwarding
3: eno2: <UP> master vmbr1 \    bridge_slave state forwarding
4: vmbr0: <UP> \    bridge forward_delay 0 vlan_filtering 0
5: vmbr1: <UP> \    bridge forward_delay 0 vlan_filtering 1
6: vmbr2: <UP> \    bridge forward_delay 0
7: vmbr3: <UP> \    openvswitch
8: veth100i0@if2: <UP> master vmbr2 \    bridge_slave state forwarding
"""
DROP = "*filter\n:FORWARD DROP [0:0]\n"
EXCEPTION = "-A FORWARD -i vmbr0 -o vmbr0 -j ACCEPT\n"
UNCLEAR = "-A FORWARD -s 10.0.0.0/24 -j ACCEPT\n"
GUEST = "/etc/pve/nodes/pve1/lxc/100.conf"
NFTABLES = "[OPTIONS]\nnftables: 1\n"
DESCRIBE_NFTABLES = "want_firewall_lines '@file node/pve1' '[OPTIONS]' 'nftables: {}'"


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    """Returns a node whose FORWARD chain drops everything. The other member has no rules."""
    shell = make_member(tmp_path)
    shell.write("/root/links", LINKS)
    shell.write("/root/rules", DROP)
    shell.write(GUEST, "net0: bridge=vmbr0\n")
    shell.mock("ip", 'if [ "$*" = "-d -o link show" ]; then cat /root/links; fi')
    shell.mock("iptables-save", "cat /root/rules")
    shell.mock("ssh", "echo '@ end'")
    return shell


def summarize(verdicts: str) -> str:
    return "; ".join(line.split()[0] + line.rpartition(":")[2] for line in verdicts.splitlines())


def judge_text(parts: str, awk: str = AWKS[0]) -> str:
    text = f"@ guests\nnic vmbr0 0 -\n@ links\n{LINKS}{parts}\n@ end\n"
    return summarize(run_awk(PROGRAM, stdin=text, awk=awk, variables={"Node": "pve1", "Versions": "4 6"}))


@pytest.mark.parametrize(
    ("guest", "rules", "verdict"),
    [
        ("net0: bridge=vmbr0", "", "cuts vmbr0"),
        ("net0: bridge=vmbr0", EXCEPTION, ""),
        ("net0: bridge=vmbr0", UNCLEAR, "unclear vmbr0"),
        ("net0: bridge=vmbr0,firewall=1", EXCEPTION, "cuts fwbr+"),
        ("net0: bridge=vmbr0,tag=7", EXCEPTION, "cuts vmbr0v7"),
        ("net0: bridge=vmbr1,tag=7", "", "unclear vmbr1"),
        ("net0: bridge=vmbr2", "", ""),
        ("net0: bridge=vmbr2\nnet1: bridge=vmbr2", "", "cuts vmbr2"),
        ("net0: bridge=vmbr3,tag=7", "", ""),
        ("net0: bridge=vmbr1\ntemplate: 1", EXCEPTION, ""),
        ("net0: bridge=vmbr1,link_down=1\n[snapshot]\nnet0: bridge=vmbr1", EXCEPTION, ""),
        ("", "", "cuts vmbr0 vmbr1"),
        ("", UNCLEAR.replace("-j", "-i vmbr0 -j"), "unclear vmbr0"),
    ],
)
def test_only_the_bridges_that_guests_need_are_judged(shell: ShellRunner, guest: str, rules: str, verdict: str) -> None:
    shell.write(GUEST, guest + "\n")
    shell.write("/root/rules", DROP + rules)
    assert summarize(shell.run("judge_guest_bridges pve1 4 0").output) == verdict


def format_nft(rule: str, table: str = "ip site") -> str:
    return f"@ nft\ntable {table} {{\n\tchain forward {{\n\t\ttype filter hook forward priority 0; policy drop;\n\t\t{rule}\n\t}}\n}}"


@pytest.mark.parametrize(
    ("parts", "verdict"),
    [
        (f"@ ip6tables\n{DROP}", "unclear vmbr0"),
        (f"@ addresses\n4: vmbr0 inet6 fd00::1/64\n@ ip6tables\n{DROP}", "cuts vmbr0"),
        (f"@ filtering\nbridge-nf-call-iptables:1\nbridge-nf-call-ip6tables:0\n\n@ iptables\n{DROP}", "drops vmbr0"),
        (f"@ iptables\n{DROP}-A FORWARD -j NFQUEUE --queue-num 0", "unclear vmbr0"),
        (f"@ iptables\n{DROP}-A FORWARD -i vmbr0\n-A FORWARD -j PVEFW-FORWARD", "cuts vmbr0"),
        (format_nft("iifname @bridges accept"), "unclear vmbr0"),
        (format_nft("iifname vmap @zones"), "unclear vmbr0"),
        (format_nft('iifname . oifname { "lo" . "lo", "vmbr0" . "vmbr0" } accept'), "unclear vmbr0"),
        (format_nft("icmp type echo-request accept"), "cuts vmbr0"),
        (format_nft("", "inet proxmox-firewall"), ""),
        (format_nft("", "bridge site"), ""),
    ],
)
def test_only_a_certain_loss_cuts_off_the_guests(parts: str, verdict: str) -> None:
    assert judge_text(parts) == verdict


SET_MARK = "-A FORWARD -i tailscale0 -j MARK --set-xmark 0x40000/0xff0000\n"
BY_MARK = f"@ iptables\n{DROP}-A FORWARD -m mark --mark 0x40000/0xff0000 -j ACCEPT\n"
NFT_MARK = (
    'iifname "{}" counter packets 0 bytes 0 meta mark set meta mark & 0xff04ffff | 0x00040000\n'
    "\t\tmeta mark & 0x00ff0000 == 0x00040000 counter packets 0 bytes 0 accept"
)
MANGLE = f"{BY_MARK}{SET_MARK}*mangle\n-A PREROUTING"


@pytest.mark.parametrize("awk", AWKS)
def test_an_accept_by_mark_counts_only_if_the_guests_can_get_that_mark(awk: str) -> None:
    table = {
        BY_MARK + SET_MARK: "cuts vmbr0",
        format_nft(NFT_MARK.format("tailscale0*")): "cuts vmbr0",
        f"{MANGLE} -j MARK --set-xmark 0x80000000/0x80000000": "cuts vmbr0",
        f"{MANGLE} -m conntrack --ctstate RELATED,ESTABLISHED -j CONNMARK --restore-mark": "cuts vmbr0",
        (BY_MARK + SET_MARK).replace("0x40000/0xff0000", "0x1/0x1"): "cuts vmbr0",
        BY_MARK: "unclear vmbr0",
        format_nft(NFT_MARK.format("tailscale0").replace("& 0x00ff0000 == ", "0x00000000-")): "unclear vmbr0",
        BY_MARK.replace("-m mark", "-m connmark") + SET_MARK: "unclear vmbr0",
        BY_MARK.replace("0x40000/", "0x0/") + SET_MARK: "unclear vmbr0",
        format_nft(NFT_MARK.format("vmbr0")): "unclear vmbr0",
        f"{MANGLE} -i vmbr0 -j MARK --set-xmark 0x40000/0xff0000": "unclear vmbr0",
        f"{MANGLE} -j CONNMARK --restore-mark": "unclear vmbr0",
        BY_MARK + SET_MARK + format_nft('iifname "eno1" meta mark set 0x00040000', "bridge site"): "unclear vmbr0",
        BY_MARK.replace("--mark", "! --mark") + SET_MARK: "",
    }
    assert {rules: judge_text(rules, awk) for rules in table} == table


NAT = "*nat\n-A POSTROUTING -s 10.10.10.0/24 -o vmbr0 -j MASQUERADE\n"
ZONE = "*raw\n-A PREROUTING -i fwbr+ -j CT --zone 1\n"
NFT_NAT = '@ nft\ntable ip site {\n\tchain out {\n\t\tip saddr 10.10.10.0/24 oifname "vmbr0" masquerade\n\t}\n}\n'
NFT_NAT_COPY = NFT_NAT.replace("site", "nat").replace("chain out", "chain POSTROUTING")
ROUTER = """@ addresses
4: vmbr0 inet 10.0.0.1/24
6: vmbr2 inet 10.10.10.1/24
6: vmbr2 inet6 fd10::1/64
@ routing
/proc/sys/net/ipv4/ip_forward:1
/proc/sys/net/ipv6/conf/all/forwarding:1
@ iptables
"""


def judge_nat(rules: str, awk: str, nic: str = "vmbr2 0 fwbr100i0") -> str:
    text = f"@ guests\nnic {nic}\n@ links\n{LINKS}{ROUTER}{rules}\n@ end\n"
    return summarize(run_awk(PROGRAM, stdin=text, awk=awk, variables={"Node": "pve1", "Versions": "4 6"}))


@pytest.mark.parametrize("awk", AWKS)
def test_nat_needs_a_conntrack_zone_for_nics_with_a_firewall(awk: str) -> None:
    table = {
        NAT: "cuts vmbr2",
        NFT_NAT: "cuts vmbr2",
        NAT.replace("-o vmbr0", "! -d 10.10.10.0/24"): "cuts vmbr2",
        NAT.replace("-j MASQUERADE", '-m comment --comment "a b" -j SNAT --to-source 10.0.0.1'): "cuts vmbr2",
        f"{ZONE}@ ip6tables\n{NAT.replace('10.10.10.0/24', 'fd10::/64')}": "cuts vmbr2",
        f"{NAT}@ filtering\nbridge-nf-call-iptables:1": "drops vmbr2",
        NAT.replace("-s 10.10.10.0/24 ", ""): "unclear vmbr2",
        NAT.replace("-j", "-p tcp --dport 25 -j"): "unclear vmbr2",
        NAT + ZONE: "",
        NFT_NAT.replace("masquerade", 'masquerade\n\t\tiifname "fwbr*" ct zone set 1'): "",
        NFT_NAT.replace("\tchain", "\tflags dormant\n\tchain"): "",
        f"@ iptables-nft\n{NAT.replace('-j', '-m set --match-set mail dst -j')}{NFT_NAT_COPY}": "unclear vmbr2",
        NAT.replace("10.10.10.0/24", "172.17.0.0/16"): "",
        NAT.replace("-s 10.10.10.0/24 -o vmbr0", "-m mark --mark 0x40000/0xff0000"): "",
        f"{NAT}@ routing\n/proc/sys/net/ipv4/ip_forward:0": "",
    }
    assert {rules: judge_nat(rules, awk) for rules in table} == table
    assert judge_nat(NAT, awk, "vmbr2 0 -") == judge_nat(NAT, awk, "vmbr0 0 fwbr100i0") == ""
    assert judge_nat(NAT.replace("10.10.10.", "10.0.0."), awk, "vmbr0 0 fwbr100i0") == "unclear vmbr0"


@pytest.mark.parametrize(("rules", "advice"), [(NAT, ["zone_do"]), (NAT + DROP, ["accept_do", "zone_do"])])
def test_the_refusal_prints_the_fix_for_each_cause(shell: ShellRunner, rules: str, advice: list[str]) -> None:
    shell.write("/root/rules", rules)
    shell.write(GUEST, "net0: bridge=vmbr2,firewall=1\n")
    shell.write("/proc/sys/net/ipv4/ip_forward", "1\n")
    shell.mock("ip", "case $* in *link*) cat /root/links ;; *) echo '6: vmbr2 inet 10.10.10.1/24' ;; esac")
    output = run_on_member(shell, "phase=need; want_firewall 1").output
    assert has_failure(output, "bridges.cut")
    assert [key for key in ("accept_do", "zone_do") if has_script_message(output, f"bridges.{key}")] == advice


class Match(NamedTuple):
    iptables: str
    nft: str
    results: set[bool]


MATCHES = [
    Match("-i vmbr0", 'iifname "vmbr0"', {True}),
    Match("-o vmbr+", 'oifname "vmbr*"', {True}),
    Match("! -i docker0", 'iifname != { "docker0", "lo" }', {True}),
    Match("! -o vmbr0", 'oifname != "vmbr0"', {False}),
    Match("-i vmbr", 'iif "vmbr"', {False}),
    Match("-m state --state NEW,RELATED", "ct state related,new", {True}),
    Match("-m conntrack --ctstate INVALID", "ct state invalid", {False}),
    Match('-m comment --comment "a \\" -j DROP"', 'log prefix "a drop "', {True}),
    Match("! -s 10.0.0.0/8", "ip saddr != 10.0.0.0/8", {True, False}),
    Match("-p tcp -m tcp --dport 80", "tcp dport { 80, 443 }", {True, False}),
]
ACTIONS = {"accept": "-j ACCEPT", "drop": "-j DROP", "return": "-j RETURN", "log": "-j LOG"}
CALLS = {"jump sub": "-j sub", "goto sub": "-g sub"}
Rules = list[tuple[list[Match], str]]


def list_outcomes(rules: Rules, subchain: Rules) -> set[str]:
    """Follows each path through the rules."""
    if not rules:
        return {"return"}
    (matches, action), later = rules[0], list_outcomes(rules[1:], subchain)
    outcomes = list_outcomes(subchain, []) if action in CALLS else {action}
    if action == "log" or any(True not in match.results for match in matches):
        return later
    if action == "jump sub" and "return" in outcomes:
        outcomes = outcomes - {"return"} | later
    return outcomes | later if any(False in match.results for match in matches) else outcomes


@pytest.mark.parametrize("awk", AWKS)
def test_random_rules_have_the_same_verdict_in_both_syntaxes_as_in_a_model(awk: str) -> None:
    for seed in range(60):
        chance = random.Random(seed)
        policy = chance.choice(["accept", "drop"])
        chains = {
            name: [(chance.sample(MATCHES, chance.randrange(3)), chance.choice(actions)) for _ in range(3)]
            for name, actions in (("FORWARD", [*ACTIONS, *CALLS, *CALLS]), ("sub", [*ACTIONS]))
        }
        iptables = f"@ iptables\n*filter\n:FORWARD {policy.upper()}\n:sub -\n"
        nft = "@ nft\ntable ip site {\n"
        for name, rules in chains.items():
            nft += f"\tchain {name} {{\n" + f"\t\ttype filter hook forward priority 0; policy {policy};\n" * (
                name != "sub"
            )
            for matches, action in rules:
                iptables += f"-A {name} {' '.join(match.iptables for match in matches)} {(ACTIONS | CALLS)[action]}\n"
                nft += f"\t\t{' '.join(match.nft for match in matches)} {action}\n"
            nft += "\t}\n"
        outcomes = {outcome.replace("return", policy) for outcome in list_outcomes(chains["FORWARD"], chains["sub"])}
        expected = {"accept": "", "drop": "cuts vmbr0", "accept drop": "unclear vmbr0"}[" ".join(sorted(outcomes))]
        assert judge_text(iptables, awk) == judge_text(nft, awk) == expected, iptables


@pytest.mark.parametrize(
    ("cluster", "host", "commands", "status"),
    [
        ("", "", "want_firewall 1", 1),
        ("", DISABLED, "call=check; want_firewall 1", 1),
        ("", NFTABLES, "want_firewall 1", 0),
        ("", NFTABLES, "rm /usr/libexec/proxmox/proxmox-firewall; want_firewall 1", 1),
        ("", "", DESCRIBE_NFTABLES.format(1) + "; want_firewall 1", 0),
        (ENABLED, NFTABLES, DESCRIBE_NFTABLES.format(0) + "; makes=''; want_firewall 1", 1),
        (ENABLED, "", "echo nftables: 1 >/etc/pve/nodes/pve2/host.fw; want_firewall 1", 0),
        (DISABLED, NFTABLES, DESCRIBE_NFTABLES.format(0) + "; want_firewall 1 unless-off", 0),
        ("", "", "want_firewall 0", 0),
        ("", "", "makes=''; want_firewall 1", 0),
        ("", "", "call=verify; want_firewall 1", 0),
        ("", "", "is_step_deferred() { true; }; want_firewall 1", 0),
        ("", "", "sysctl() { echo 0; }; need_open_bridges_for_sysctl KEY 4", 1),
        ("", "", "sysctl() { echo 0; }; need_open_bridges_for_sysctl KEY 6", 0),
        ("", "", "sysctl() { echo 1; }; need_open_bridges_for_sysctl KEY 4", 0),
        ("", "", "call=verify; need_open_bridges_for_sysctl KEY 4", 0),
        ("", "", "phase=want; need_open_bridges_for_sysctl KEY 4", 0),
    ],
)
def test_only_a_run_that_turns_on_bridge_filtering_is_refused(
    shell: ShellRunner, cluster: str, host: str, commands: str, status: int
) -> None:
    shell.write("/usr/libexec/proxmox/proxmox-firewall").chmod(0o755)
    shell.write(CLUSTER_FW, cluster)
    shell.write(HOST_FW, host)
    result = run_on_member(shell, f"phase=need; {commands}")
    assert result.status == status
    assert has_failure(result.output, "bridges.cut") if status else result.output == ""


@pytest.mark.parametrize(
    ("peer", "status", "message"),
    [
        (f"echo '{DROP}' >/root/rules", 1, "bridges.cut"),
        (f"echo '{DROP}{UNCLEAR}' >/root/rules", 0, "bridges.unclear"),
        ("rm /root/rules", 0, "bridges.unread"),
        ("exit 255", 0, "bridges.unread"),
    ],
)
def test_each_member_is_judged_by_its_own_rules(shell: ShellRunner, peer: str, status: int, message: str) -> None:
    shell.write("/root/rules")
    shell.mock("ssh", f'{peer}; shift $(($# - 1)); sh -c "$1"')
    result = run_on_member(shell, "phase=need other_nodes=''; want_firewall 1")
    assert result.status == status
    assert has_script_message(result.output, message) and "pve2" in result.output


def test_the_rules_are_judged_again_before_the_change(shell: ShellRunner) -> None:
    result = run_on_member(shell, "record_firewall_objects() { :; }; want_firewall 1")
    assert (result.status, shell.read(CLUSTER_FW)) == (1, None)
    assert has_script_message(result.output, "bridges.cut")


@pytest.mark.parametrize(
    ("setup", "status", "is_reported"),
    [("call=verify", 1, True), ("call=apply", 0, False)],
)
def test_an_enabled_firewall_fails_only_verify(shell: ShellRunner, setup: str, status: int, is_reported: bool) -> None:
    shell.write(CLUSTER_FW, ENABLED)
    step = "for phase in need want; do want_firewall_lines; want_firewall 1; done"
    result = run_on_member(shell, f"record_firewall_objects() {{ :; }}; {setup}; {step}")
    assert (result.status, has_script_message(result.output, "bridges.dropped")) == (status, is_reported)


@pytest.mark.parametrize(
    ("rules", "phase", "message"),
    [
        ("", "need", "bridges.cut_by_join"),
        (EXCEPTION, "want", ""),
        (UNCLEAR, "want", "bridges.unclear"),
        (UNCLEAR, "need", ""),
    ],
)
def test_a_join_is_refused_or_warns_once(shell: ShellRunner, rules: str, phase: str, message: str) -> None:
    shell.write("/root/rules", DROP + rules)
    result = shell.run(f'phase={phase} wrong=; judge_bridges_for_join 0; show; printf %s "$wrong"; [ -z "$wrong" ]')
    assert result.status == (message == "bridges.cut_by_join")
    assert has_script_message(result.output, message) if message else result.output == ""


def test_the_sysctl_step_judges_only_a_key_that_turns_on_bridge_filtering() -> None:
    table = '[sysctl]\n"net.bridge.bridge-nf-call-iptables" = 0\n"net.bridge.bridge-nf-call-ip6tables" = 1\n'
    table += '[kernel]\nmodules = ["br_netfilter"]\n'
    script = support.build(support.ONE.format(target="pve-9") + table)["pve1"]
    assert re.findall(r"need_open_bridges_for_sysctl (net.*)", script) == ["net.bridge.bridge-nf-call-ip6tables 6"]
