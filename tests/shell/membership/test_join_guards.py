"""The decisions that protect a cluster during a join, and a member without quorum. The member's files are in a folder."""

from __future__ import annotations

import json
import re
import subprocess
from pathlib import Path

import pytest
from helpers import workstation
from helpers.library_support import write_files
from helpers.messages import has_failure, has_script_message

from pvegen.shell.runtime import END

pytestmark = pytest.mark.not_quick

SETUP = r"""
line_break='
' call=apply phase=want step=join log='' tap='' text='' quiet='' stage='' subtest='' top=0 bad=0 shown=0
again=pve2.sh script_file=$T/script only='' overwrite='' take_back='' pve_version=9.2.1 own_address=10.0.0.2
join_method=ssh join_member=pve1 join_address=10.0.0.1 join_options='--link0 10.0.0.2 --link1 fd00::2'
member_said='votes 1
time 1000
link pve1 0 10.0.0.1
link pve1 1 fd00::1'
ssh_to() { shift; sh -c "$*"; }
run_on_member() { cat "$T/results/$1"; }
perl() { cat; }
ping() { false; }
timeout() { shift; "$@"; }
within() { shift; "$@"; }
systemctl() { true; }
stop() { printf '%s\n' "$@"; exit; }
subtest join
"""
RESOURCE = {"pve/ha/resources.cfg": "vm: 100\n\tstate started\n"}
STOPPED_LRM = RESOURCE | {"pve/local/lrm_status": '{"mode":"restart","state":"active"}'}
BLOCKED = {"results/pve1": "blocked 0\nblocked 1\n"}
SECOND_MEMBER = 'member_said="votes 2${member_said#votes 1}\nlink pve3 0 10.0.0.3"'


def format_members(quorate: int, **online: int) -> dict[str, str]:
    nodes = {name: {"id": number, "online": state} for number, (name, state) in enumerate(online.items(), 1)}
    return {"pve/.members": json.dumps({"cluster": {"name": "small", "quorate": quorate}, "nodelist": nodes})}


class Joiner:
    """The functions of pve2's script."""

    def __init__(self, functions: str, folder: Path) -> None:
        self.functions = re.sub(r"/etc/(?=pve|corosync)|/proc/(?=uptime)", f"{folder}/", functions)
        self.folder = folder

    def run(self, code: str, files: dict[str, str]) -> str:
        write_files(self.folder, {"pve/corosync.conf": "cluster_name: small\n", **files})
        script = f"set -u; export T={self.folder} LC_ALL=C\n{self.functions}{SETUP}{code}\n"
        done = subprocess.run(["sh"], input=script, capture_output=True, text=True, check=False)
        assert done.stderr == ""
        return done.stdout.replace(str(self.folder), "/etc")


@pytest.fixture(scope="module")
def functions(tmp_path_factory: pytest.TempPathFactory) -> str:
    text = workstation.describe_small_cluster(target="pve-9") + '[[group]]\nname = "staff"\n'
    view = workstation.load_view_from_text(text, tmp_path_factory.mktemp("join"))
    return workstation.render_scripts(view)[1].text.partition("\nset -u\n")[2].removesuffix(END)


@pytest.fixture
def joiner(functions: str, tmp_path: Path) -> Joiner:
    return Joiner(functions, tmp_path)


PASSED = {"results/pve1": "passed 0\npassed 1\n"}
OUTCOMES = ("links_blocked", "untested_with_ha", "link_blocked", "links_untested")
LINK_CASES = {
    "all pass": ("", PASSED | RESOURCE, None),
    "one passes": ("", {"results/pve1": "passed 1\nblocked 0\n"} | RESOURCE, "link_blocked"),
    "none passes": ("", BLOCKED, "links_blocked"),
    "overwrite": ("overwrite=yes", BLOCKED, "link_blocked"),
    "overwrite with HA": ("overwrite=yes", BLOCKED | RESOURCE, "links_blocked"),
    "overwrite with unknown HA": ("overwrite=yes; ssh_to() { false; }", BLOCKED, "links_blocked"),
    "another member is blocked": (SECOND_MEMBER, PASSED | {"results/pve3": "blocked 0\n"}, "links_blocked"),
    "the only other link is untested": ("", {"results/pve1": "blocked 0\nuntested 1\n"}, "links_blocked"),
    "no carrier there": ("", {"results/pve1": "down 0 send\ndown 1 send\n"}, "links_blocked"),
    "no carrier here": ("", {"results/pve1": "down 0 answer\ndown 1 answer\n"}, "links_blocked"),
    "one link has a carrier": ("", {"results/pve1": "passed 0\ndown 1 send\n"}, "link_blocked"),
    "no result": ("", {}, "links_untested"),
    "no socket here": ("perl() { cat; echo untested 0 untested 1; }", BLOCKED, "links_untested"),
    "no result with HA": ("overwrite=yes", RESOURCE, "untested_with_ha"),
    "the members keep a majority": (SECOND_MEMBER, RESOURCE, "links_untested"),
    "the new node has half the votes": (f"{SECOND_MEMBER}; join_options='--votes 2'", RESOURCE, "untested_with_ha"),
    "multicast": ("pve_version=5.4", PASSED, "links_untested"),
    "other ports": ('member_said="$member_said\ncustom-ports"', BLOCKED, "links_untested"),
    "API": ("join_method=api", PASSED, "links_untested"),
}


@pytest.mark.parametrize("name", LINK_CASES)
def test_the_results_of_the_link_test_allow_or_stop_the_join(joiner: Joiner, name: str) -> None:
    setup, files, outcome = LINK_CASES[name]
    output = joiner.run(f"{setup}\nstop_for_unsafe_links; echo JOINS", files)
    assert [key for key in OUTCOMES if has_script_message(output, f"join.{key}")] == ([outcome] if outcome else [])
    assert output.endswith("JOINS\n") == (outcome not in ("links_blocked", "untested_with_ha"))


def test_the_links_are_tested_just_before_pvecm(joiner: Joiner) -> None:
    skipped = ("prepare_join", "ask_member", "judge_member", "warn_of_foreign_storages", "lock_join", "add_node")
    mocks = "".join(f"{name}() {{ :; }}\n" for name in skipped)
    assert has_failure(joiner.run(f"{mocks}answer=in; join_cluster", BLOCKED), "join.links_blocked")


OWN_NETWORK = "own_address=10.9.0.2; ip() { echo 'inet 10.0.0.2/24'; }"


@pytest.mark.parametrize(
    ("setup", "is_refused"),
    [
        ("provide network bridge", True),
        (OWN_NETWORK, True),
        (f"{OWN_NETWORK}; provide network bridge", False),
        (f"{OWN_NETWORK}; ip() {{ :; }}", False),
    ],
)
def test_a_blocked_link_is_refused_early_unless_this_run_may_repair_it(
    joiner: Joiner, setup: str, is_refused: bool
) -> None:
    assert has_failure(joiner.run(f"phase=need; {setup}; need_open_links", BLOCKED), "join.links_blocked") == is_refused


@pytest.mark.parametrize(("setup", "is_refused"), [("", True), ("provide network bridge", False)])
def test_a_missing_address_is_refused_early_unless_this_run_adds_it(
    joiner: Joiner, setup: str, is_refused: bool
) -> None:
    output = joiner.run(f"phase=need; {setup}\nneed_open_links", {"results/pve1": "down 1 answer\nblocked 0\n"})
    assert has_script_message(output, "join.link_down", address="fd00::2", node="pve2") == is_refused
    assert has_script_message(output, "join.links_down_do") == is_refused


@pytest.mark.parametrize(("step", "joins"), [("bridge", True), ("names", False)])
def test_a_link_gets_time_only_after_a_network_change(joiner: Joiner, step: str, joins: bool) -> None:
    requirements = f"need_joinable() {{ :; }}; need_member() {{ :; }}; phase=need; provide network {step}"
    slow_port = """within() { shift; echo passed 0 passed 1 >"$T/results/pve1"; "$@"; }"""
    join = "want_joined 10.0.0.1 pve1; phase=want; stop_for_unsafe_links; echo JOINS"
    assert joiner.run(f"{requirements}\n{slow_port}\n{join}", BLOCKED).endswith("JOINS\n") == joins


@pytest.mark.parametrize(("address", "node"), [("10.0.0.2", "pve2"), ("10.0.0.1", "pve1")])
def test_an_ipv4_link_without_a_carrier_is_not_called_filtered(joiner: Joiner, address: str, node: str) -> None:
    mocks = f"""ip() {{ if [ "$4" = {address} ]; then echo '3: nic1: <NO-CARRIER,UP>'; fi; }}
        run_on_member() {{ case $2 in ip*) eval "$2" ;; *) echo blocked 0 ;; esac; }}"""
    output = joiner.run(f"{mocks}\nstop_for_unsafe_links", {})
    assert has_script_message(output, "join.link_down", address=address, node=node)
    assert not has_script_message(output, "join.links_blocked_do")


def test_custom_ports_with_ha_are_refused_before_any_change(joiner: Joiner) -> None:
    output = joiner.run('phase=need member_said="$member_said\ncustom-ports"; need_open_links', RESOURCE)
    assert has_failure(output, "join.untested_with_ha")


@pytest.mark.parametrize(("link", "port", "is_custom"), [(0, 5405, False), (1, 5406, False), (1, 5405, True)])
def test_the_default_port_of_a_link_is_no_custom_port(joiner: Joiner, link: int, port: int, is_custom: bool) -> None:
    conf = f"interface {{\nlinknumber: {link}\nmcastport: {port}\n}}\n"
    output = joiner.run('load_corosync_conf <"$T/conf"; has_custom_ports && echo CUSTOM', {"conf": conf})
    assert output.endswith("CUSTOM\n") == is_custom


@pytest.mark.parametrize(
    ("listened", "client_port", "is_refused"),
    [
        ("0.0.0.0:22", 22, False),
        ("10.0.0.2:22", 22, False),
        ("0.0.0.0:2222", 2222, False),
        ("0.0.0.0:2222", 22, True),
        ("10.9.0.2:22", 22, True),
        ("[::]:22", 22, True),
    ],
)
def test_a_new_member_must_listen_where_the_others_log_in(
    joiner: Joiner, listened: str, client_port: int, is_refused: bool
) -> None:
    mocks = f"print_sshd_settings() {{ echo 'listenaddress {listened}'; }}; ssh() {{ echo port {client_port}; }}"
    output = joiner.run(f"{mocks}; phase=need; need_cluster_ssh_port 10.0.0.2", {"pve/corosync.conf": ""})
    assert has_failure(output, "ssh.port") == is_refused


def test_the_advice_to_pause_ha_also_resumes_it(joiner: Joiner) -> None:
    output = joiner.run("stop_for_unsafe_links", BLOCKED | RESOURCE)
    assert has_script_message(output, "join.while_paused_do", member="pve1", part=" --overwrite")


def test_a_member_that_is_listed_by_name_is_tested_before_that_name_resolves(joiner: Joiner) -> None:
    output = joiner.run("getent() { false; }; member_said='link pve1 0 pve1'; list_link_ends pve1", {})
    assert output.endswith("\n0 10.0.0.1 10.0.0.2 5405\n")


def test_each_link_has_its_own_addresses_and_port(joiner: Joiner) -> None:
    assert joiner.run("list_link_ends pve1", {}).endswith("\n0 10.0.0.1 10.0.0.2 5405\n1 fd00::1 fd00::2 5406\n")


@pytest.mark.parametrize(
    ("files", "is_active"),
    [
        ({"pve/local/lrm_status": '{"mode":"active","state":"wait_for_agent_lock"}'}, False),
        ({"pve/local/lrm_status": '{"mode":"active","state":"active"}'}, True),
        (STOPPED_LRM, False),
        (STOPPED_LRM | {"pve/ha/manager_status": '{"master_node":"pve1","timestamp":990}'}, True),
        (STOPPED_LRM | {"pve/ha/manager_status": '{"master_node":"pve1","timestamp":970}'}, False),
        (STOPPED_LRM | {"pve/ha/manager_status": '{"master_node":"pve10","timestamp":990}'}, False),
        (RESOURCE | {"pve/ha/manager_status": '{"disarm":{"state":"disarming"}}'}, True),
        (RESOURCE | {"pve/ha/manager_status": '{"disarm":{"state":"disarmed"}}'}, False),
    ],
)
def test_ha_is_active_until_its_watchdog_is_released(joiner: Joiner, files: dict[str, str], is_active: bool) -> None:
    assert joiner.run("has_member_active_ha && echo ACTIVE", files).endswith("ACTIVE\n") == is_active


# Each round takes ten seconds. This node has no quorum.
WATCH = """
now=0 limit_quorum=30 join_pid_file=/dev/null
has_quorum() { false; }
does_join_continue() { now=$((now + 10)); echo "$now.00 0" >"$T/uptime"; [ "$now" -le 200 ]; }
announce() { echo "@announce $now"; echo "$1"; }
kill() { echo "@end $now"; }
"""


@pytest.mark.parametrize(
    ("setup", "members", "events"),
    [
        ("", format_members(0, pve1=1, pve2=0), ["announce 30", "end 60"]),
        ("join_method=api", {}, ["announce 30", "end 60"]),
        (f"join_method=api; {SECOND_MEMBER}", {}, ["end 60"]),
        ("", format_members(1, pve1=1, pve2=0, pve3=1), ["end 60"]),
        ("", format_members(1, pve1=1), ["end 10"]),
        ('join_method=api; has_quorum() { [ "$now" -gt 20 ]; }', {}, []),
    ],
)
def test_a_lost_quorum_is_announced_after_20_seconds_and_ends_the_wait(
    joiner: Joiner, setup: str, members: dict[str, str], events: list[str]
) -> None:
    output = joiner.run(f"{WATCH}{setup}\nwatch_join", members)
    assert re.findall("^@(.*)", output, re.MULTILINE) == events
    has_commands = has_script_message(output, "join.member_frozen_do", member="pve1", node="pve2", votes=1)
    assert has_commands == ("announce 30" in events)


ALONE = format_members(0, pve1=0, pve2=1)


@pytest.mark.parametrize(
    ("code", "members", "is_refused"),
    [
        ("expect_quorum", ALONE, True),
        ("call=check; expect_quorum", ALONE, True),
        ("call=verify; expect_quorum", ALONE, False),
        ("expect_quorum", format_members(1, pve1=0, pve2=1, pve3=1), False),
        ("systemctl() { false; }; expect_quorum", ALONE, False),
        ("step=access only=access; made_by pve1", ALONE, True),
        ("step=access; made_by pve1", ALONE, False),
        ("step=root-keys only=root-keys; made_by pve1", ALONE, False),
    ],
)
def test_only_steps_that_need_the_missing_quorum_are_refused(
    joiner: Joiner, code: str, members: dict[str, str], is_refused: bool
) -> None:
    assert has_failure(joiner.run(f"phase=need; {code}", members), "quorum.missing") == is_refused


SYNCHRONIZED = {
    "pve/nodes/pve1/config": "",
    "pve/corosync.conf": "cluster_name: small\nnode {\nname: pve1\n}\nnode {\nname: pve2\n}\n",
}


def ask_for_quorum(joiner: Joiner, code: str, view: str, files: dict[str, str]) -> str:
    """Runs the code on pve2, which has no quorum. pve1 answers pings, and a login prints its `view` of the members."""
    member = 'ping() { :; }; pmxcfs_is_up() { :; }; ssh_to() { cat "$T/view"; }'
    return joiner.run(f"{member}; {code}", files | {"view": view})


@pytest.mark.parametrize("code", ["phase=need; need_quorum", "call=verify; expect_quorum", "expect_quorum"])
@pytest.mark.parametrize(
    ("view", "is_removed"),
    [
        (format_members(1, pve1=1)["pve/.members"], True),
        (format_members(1, pve1=1, pve2=0, pve3=1)["pve/.members"], False),
        (format_members(0, pve1=1, pve3=0)["pve/.members"], False),
        (format_members(1, pve1=1)["pve/.members"].replace("small", "other"), False),
        ('{"nodename": "pve1", "version": 0}', False),
        ("", False),
    ],
    ids=["removed", "listed", "no quorum", "other cluster", "reinstalled", "no login"],
)
def test_a_reset_is_suggested_only_if_a_member_confirms_the_removal(
    joiner: Joiner, code: str, view: str, is_removed: bool
) -> None:
    output = ask_for_quorum(joiner, f"wait_for() {{ false; }}; {code}", view, ALONE | SYNCHRONIZED)
    assert has_script_message(output, "cluster.removed_do") == is_removed
    assert has_script_message(output, "quorum.isolated_do") != is_removed


@pytest.mark.parametrize(("members", "is_offered"), [(ALONE, True), (format_members(0, pve2=1, pve1=0), False)])
def test_after_a_failed_join_only_the_new_node_is_offered_a_reset(
    joiner: Joiner, members: dict[str, str], is_offered: bool
) -> None:
    files = members | {"pve/corosync.conf": SYNCHRONIZED["pve/corosync.conf"]}
    output = ask_for_quorum(joiner, "phase=need; need_quorum", "", files)
    assert has_script_message(output, "cluster.removed_do") == is_offered


def test_the_manual_has_the_same_commands_for_a_reset(joiner: Joiner) -> None:
    guide = (Path(__file__).parents[3] / "docs/cluster.md").read_text().partition("## Reset a removed node")[2]
    commands = guide.partition("```sh\n")[2].partition("\n```")[0].splitlines()
    assert f"reset this node: {'; '.join(commands)}; then" in joiner.run('echo "$removed_do"', {})


def test_members_that_are_off_should_be_started(joiner: Joiner) -> None:
    output = joiner.run("phase=need; need_quorum", ALONE)
    assert has_script_message(output, "quorum.missing", names="pve1") and has_script_message(output, "quorum.start_do")
    assert not has_script_message(output, "cluster.removed_do")


def test_the_refusal_has_the_command_of_a_pending_network_change(joiner: Joiner) -> None:
    script = {"script": '[ "$3" = names ] || exit 2'}
    output = joiner.run("phase=need step_names='time bridge names'; need_quorum", ALONE | script)
    assert re.findall(r"sh pve2\.sh .*", output) == ["sh pve2.sh apply --only bridge"]
