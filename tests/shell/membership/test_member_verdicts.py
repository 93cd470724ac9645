"""The verdict of verify on a member, from the texts of its peers, corosync and the HA manager."""

from __future__ import annotations

import hashlib
import json
import re
import subprocess
from pathlib import Path

import pytest
from helpers import workstation
from helpers.library_support import write_files
from helpers.messages import has_script_message

from pvegen.shell.runtime import END

pytestmark = pytest.mark.not_quick

KEY = "the key of the cluster"
# The commands of a login run here, on the files and with the clock of the peer.
SETUP = r"""
line_break='
' call=verify phase=want log='' tap='' text='' quiet='' stage='' subtest='' top=0 bad=0 shown=0 state_dir=/state
within() { shift; "$@"; }
find_jumbo_networks() { jumbo_networks=''; }
name_to_ssh() { ssh_options=''; }
answers_ping() { true; }
get_port_state() { echo open; }
ssh_to() {
    echo "$2" >>"$T/logins"
    { echo "$PEER"; echo "$2" | sed "s|/corosync/authkey|/corosync/${1%%=*}|"; echo "$AFTER"; } | LC_PVE_TICKET=pvegen sh
}
PEER='' AFTER=''
"""
CMAPCTL = '#!/bin/sh\ncase $1 in -m) cat "$T/stats" ;; *) cat "$T/nodelist" ;; esac\n'
LINKS = {number: [f"10.{link}.0.{number}" for link in (0, 1)] for number in (1, 2, 3)}


class Member:
    """pve1 of a healthy cluster of three, with a folder in place of /etc."""

    def __init__(self, functions: str, folder: Path) -> None:
        self.functions, self.folder = re.sub(r"/etc/(?=pve|corosync|default)", f"{folder}/", functions), folder
        nodes = "".join(
            f"node {{\nname: pve{number}\nquorum_votes: 1\nring0_addr: {first}\nring1_addr: {second}\n}}\n"
            for number, (first, second) in LINKS.items()
        )
        conf = f"nodelist {{\n{nodes}}}\ntotem {{\ncluster_name: small\n}}\n"
        conf += "quorum {\nprovider: corosync_votequorum\n}\n"
        self.write({f"corosync/{name}": KEY for name in ("authkey", "pve2", "pve3")})
        self.write(
            {"pve/corosync.conf": conf, "corosync/corosync.conf": conf, "corosync-cmapctl": CMAPCTL, "pvecm": ""}
        )
        for program in ("corosync-cmapctl", "pvecm"):
            (folder / program).chmod(0o755)
        self.set_members(pve1=1, pve2=1, pve3=1)
        self.load_links(LINKS, knet_links=2)

    def write(self, files: dict[str, str]) -> None:
        write_files(self.folder, files)

    def set_members(self, **online: int) -> None:
        nodes = {name: {"id": number, "online": state} for number, (name, state) in enumerate(online.items(), 1)}
        self.write({"pve/.members": json.dumps({"cluster": {"name": "small", "quorate": 1}, "nodelist": nodes})})

    def load_links(self, addresses: dict[int, list[str]], knet_links: int) -> None:
        """Sets what corosync has loaded. Its statistics have only one link for the node itself."""
        ends = [(number, link) for number in addresses for link in range(knet_links) if number > 1 or link == 0]
        stats = "".join(f"stats.knet.node{number}.link{link}.connected (u8) = 1\n" for number, link in ends)
        nodelist = "".join(
            f"nodelist.node.{number - 1}.ring{link}_addr (str) = {address}\n"
            for number, own in addresses.items()
            for link, address in enumerate(own)
        )
        self.write({"stats": stats, "nodelist": nodelist})

    def run(self, code: str) -> str:
        script = f"set -u; export T={self.folder} LC_ALL=C; PATH=$T:$PATH\n{self.functions}{SETUP}{code}\n"
        done = subprocess.run(["sh"], input=script, capture_output=True, text=True, check=False)
        assert done.stderr == ""
        return done.stdout

    def verify(self, code: str) -> str:
        return self.run(f"subtest step; {code}")

    def list_failures(self, code: str) -> list[str]:
        return re.findall(r"# id: (.*)", self.verify(code))

    def list_findings(self, code: str) -> list[tuple[str, str, str]]:
        """Returns the state, the step and the ID of each finding of a scheduled check."""
        lines = self.run(f"{{ watching=yes; {code}; subtest_end; out 1..1; }} | parse_findings").splitlines()
        return [(fields[1], fields[2], fields[8]) for fields in (line.split("\t") for line in lines)]


@pytest.fixture(scope="module")
def functions(tmp_path_factory: pytest.TempPathFactory) -> str:
    text = workstation.describe_small_cluster(target="pve-9") + '[watch]\n[[ha.resource]]\nsid = "vm:100"\n'
    view = workstation.load_view_from_text(text, tmp_path_factory.mktemp("verdicts"))
    return workstation.render_scripts(view)[0].text.partition("\nset -u\n")[2].removesuffix(END)


@pytest.fixture
def member(functions: str, tmp_path: Path) -> Member:
    return Member(functions, tmp_path)


def shift_clock(seconds: int) -> str:
    """Returns shell code that gives the peers a clock that is this much ahead."""
    return f"PEER='date() {{ echo $(($(command date +%s) + {seconds})); }}'; "


def test_a_healthy_member_passes_with_one_login_to_each_peer(member: Member) -> None:
    output = member.verify("expect_quorum; expect_links; expect_logins")
    assert "not ok" not in output and "authkey" in output and "clocks" in output and "has loaded" in output
    assert len((member.folder / "logins").read_text().splitlines()) == 2


def test_each_offline_member_fails_verify_even_if_it_is_not_described(member: Member) -> None:
    member.set_members(pve1=1, pve2=1, pve3=0, other=0)
    assert member.list_failures("expect_quorum; expect_logins") == ["watch.up|name=pve3", "watch.up|name=other"]
    assert "not ok" not in member.verify("call=check; expect_quorum")


def test_a_scheduled_check_reports_an_offline_member_once(member: Member) -> None:
    member.set_members(pve1=1, pve2=1, pve3=1, other=0)
    found = member.list_findings("subtest create; expect_quorum; subtest watch; expect_others_up")
    assert found == [("shared", "watch", "watch.up|name=other")]


def test_another_authkey_fails_verify_and_no_checksum_is_shown(member: Member) -> None:
    member.write({"corosync/pve3": "another key"})
    output = member.verify("expect_logins")
    assert "# id: peers.authkey\n" in output and "and: pve3\n" in output and not re.search("[0-9a-f]{16}", output)
    member.verify("expect_logins")
    logins = (member.folder / "logins").read_text()
    assert len({*logins.splitlines()}) == 2, "each run has its own salt"
    assert hashlib.sha256(KEY.encode()).hexdigest() not in logins


@pytest.mark.parametrize(("seconds", "found"), [(10800, r"pve2 is 10\d{3} s ahead"), (-100, r"pve2 is \d+ s behind")])
def test_a_wrong_clock_fails_verify(member: Member, seconds: int, found: str) -> None:
    output = member.verify(f"{shift_clock(seconds)}expect_logins")
    assert re.findall("# id: (.*)", output) == ["peers.clock"] and re.search(found, output)


def test_a_clock_within_the_limit_passes(member: Member) -> None:
    assert member.list_failures(f"{shift_clock(20)}expect_logins") == []
    assert member.list_failures(f"limit_clock=3600; {shift_clock(-3000)}expect_logins") == []


def test_all_nodes_give_one_finding_the_same_id(member: Member) -> None:
    """One node then reports it for all."""
    member.write({"corosync/pve3": "another key"})
    member.load_links(LINKS, knet_links=1)
    found = member.list_findings(f"{shift_clock(100)}subtest create; expect_links; subtest manager; expect_logins")
    assert [(state, name) for state, _, name in found] == [
        ("shared", name) for name in ("links.loaded", "peers.authkey", "peers.clock")
    ]


@pytest.mark.parametrize(
    ("noise", "fault"),
    [
        ("PEER='echo Welcome'", "ssh.prints"),
        ("PEER=echo", "ssh.prints"),
        ("AFTER='echo Goodbye'", "ssh.prints"),
        ("PEER='unset LC_PVE_TICKET'", "ssh.no_ticket"),
    ],
)
def test_a_login_with_other_output_fails_only_as_a_login(member: Member, noise: str, fault: str) -> None:
    assert member.list_failures(f"{noise}; expect_logins") == [f"{fault}|name=pve2", f"{fault}|name=pve3"]


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("login", "port", "largest_ping", "faults"),
    [
        ("works", "blocked", 0, ["path.web"]),
        ("works", "closed", 65536, []),
        ("fails", "blocked", 65536, ["ssh.reaches", "path.ssh"]),
        ("fails", "blocked", 0, ["ssh.reaches"]),
        ("fails", "closed", 1400, ["ssh.reaches", "path.refused"]),
        ("fails", "open", 1400, ["ssh.reaches", "health.mtu"]),
        ("fails", "open", 65536, ["ssh.reaches"]),
    ],
)
def test_the_network_is_blamed_only_for_what_it_drops(
    member: Member, login: str, port: str, largest_ping: int, faults: list[str]
) -> None:
    member.set_members(pve1=1, pve2=1)
    mocks = f"get_port_state() {{ echo {port}; }}; answers_ping() {{ [ $2 -le {largest_ping} ]; }}; "
    mocks += "PEER='ss() { :; }'; ip() { echo '10.0.0.2 dev lo src 10.0.0.1'; }; "
    if login == "fails":
        mocks += "ssh_to() { false; }; "
    assert [found.partition("|")[0] for found in member.list_failures(f"{mocks}expect_logins")] == faults


@pytest.mark.parametrize(
    ("socket", "is_filter"),
    [("*:8006", True), ("10.0.0.2:8006", True), ("10.9.0.2:8006", False), ("*:18006", False)],
)
def test_a_refused_api_port_is_filtered_if_the_member_listens_there(
    member: Member, socket: str, is_filter: bool
) -> None:
    mocks = f"get_port_state() {{ echo closed; }}; ssh_to() {{ echo 'LISTEN 0 4096 {socket} *:*'; }}"
    assert bool(member.list_failures(f"{mocks}; expect_open_api_port pve2 10.0.0.2")) == is_filter


@pytest.mark.parametrize("corosync_runs", [True, False])
def test_a_quorum_option_that_does_not_fit_fails_with_its_edit(member: Member, corosync_runs: bool) -> None:
    conf = (member.folder / "pve/corosync.conf").read_text() + "quorum {\ntwo_node: 1\n}\n"
    member.write({"pve/corosync.conf": conf, "corosync/corosync.conf": conf})
    output = member.verify(f"systemctl() {{ {str(corosync_runs).lower()}; }}; expect_quorum")
    assert re.findall(r"# id: (.*)", output) == ["quorum.options"]
    assert "sed -i '/two_node:/d' /root/corosync.new" in output
    assert ("systemctl restart corosync" in output) != corosync_runs


@pytest.mark.parametrize(
    ("options", "warnings"),
    [
        ("provider: corosync_votequorum\nwait_for_all: 1\ndevice {\nmodel: net\n}", []),
        ("provider: corosync_votequorum\ntwo_nodes: 1", ["unknown_option"]),
        ("wait_for_all: 1", ["no_provider"]),
    ],
)
def test_an_unknown_quorum_option_only_warns(member: Member, options: str, warnings: list[str]) -> None:
    conf = (member.folder / "pve/corosync.conf").read_text().replace("provider: corosync_votequorum", options)
    member.write({"pve/corosync.conf": conf, "corosync/corosync.conf": conf})
    output = member.verify("expect_quorum")
    assert "not ok" not in output
    assert [key for key in ("unknown_option", "no_provider") if has_script_message(output, f"quorum.{key}")] == warnings


@pytest.mark.parametrize(
    ("error", "key"), [("Connection reset by peer", "path.closed_do"), ("Connection timed out", "health.migration_do")]
)
def test_the_migration_network_is_not_blamed_for_what_sshd_rejects(member: Member, error: str, key: str) -> None:
    login = f"""ssh_options=''
        ssh_to() {{ if [ $2 = ip ]; then echo '2: eth1 inet 10.1.0.2/24'; else echo '{error}' >&2; false; fi; }}"""
    assert has_script_message(member.verify(f"{login}; expect_transfer_login pve2=10.0.0.2 10.1.0.0/24"), key)


def test_nothing_is_compared_without_a_login(member: Member) -> None:
    assert "    ok" not in member.verify("ssh_to() { false; }; expect_logins")


@pytest.mark.parametrize(
    ("addresses", "knet_links", "missing"),
    [
        ({number: own[:1] for number, own in LINKS.items()}, 1, "pve1 pve2 pve3"),
        (LINKS, 1, "pve2 pve3"),
        (LINKS | {3: ["10.0.0.3", "10.9.0.3"]}, 2, "pve3"),
        (LINKS, 0, ""),
    ],
    ids=["never reloaded", "listed but refused", "changed address", "without knet"],
)
def test_a_link_that_corosync_has_not_loaded_fails_verify(
    member: Member, addresses: dict[int, list[str]], knet_links: int, missing: str
) -> None:
    member.load_links(addresses, knet_links)
    output = member.verify("expect_links")
    assert re.findall(r"(pve\d): link 1", output) == missing.split()
    assert re.findall("# id: (.*)", output) == ["links.loaded"] * bool(missing)


def test_an_ha_resource_in_error_fails_verify(member: Member) -> None:
    states = {"vm:100": "error", "vm:101": "started", "ct:102": "error"}
    services = {sid: {"node": "pve2", "state": state} for sid, state in states.items()}
    member.write({"pve/ha/manager_status": json.dumps({"service_status": services})})
    member.write({"pve/ha/resources.cfg": "vm: 100\n\nvm: 101\n\nct: 102\n"})
    output = member.verify("expect_working_ha")
    assert re.findall("# id: (.*)", output) == ["ha.error|sid=vm:100", "ha.error|sid=ct:102"]


def test_the_only_described_node_is_not_told_to_leave_its_cluster(member: Member) -> None:
    output = member.verify("phase=need step=services other_nodes=''; need_own_cluster")
    assert "# id: cluster.more_members" in output and "delnode" not in output and "config.db" not in output


def test_a_single_nodes_script_from_before_the_joins_needs_take_back(member: Member) -> None:
    member.write({"builds": "mine\nnewer\n"})
    code = "call=check phase=need step=services other_nodes='' state_dir=$T digest=mine again=a repeated_options=''"
    assert "# id: need.newest|" in member.verify(f"{code} take_back=''; need_own_cluster")
    assert "# id: cluster.more_members|" in member.verify(f"{code} take_back=yes; need_own_cluster")


def test_a_cluster_of_one_needs_quorum(member: Member) -> None:
    (member.folder / "pve/local").symlink_to("nodes/pve1")
    member.write({"pve/corosync.conf": "node {\nname: pve1\n}\ntotem {\ncluster_name: small\n}\n"})
    assert member.list_failures("expect_pmxcfs") == []
    member.write({"pve/.members": '{"nodename": "pve1", "version": 0}'})
    assert member.list_failures("expect_pmxcfs") == ["cluster.own_quorum"]


def test_a_disarmed_ha_is_reported_once_for_the_cluster(member: Member) -> None:
    member.write({"pve/ha/resources.cfg": "vm: 100\n", "pve/ha/manager_status": '{"disarm":{"mode":"freeze"}}'})
    found = member.list_findings("subtest health; expect_working_ha")
    assert found == [("shared", "health", "health.ha_disarmed")]
