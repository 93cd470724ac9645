"""A network change starts only if it can be reverted, and ends with either the new or the old network."""

from __future__ import annotations

import hashlib
from pathlib import Path

import pytest
from helpers.messages import has_script_message
from helpers.network_text_support import (
    INTERFACES,
    NEW_FILE,
    OLD_FILE,
    OLD_RESOLVER,
    RESOLV_CONF,
    STORE,
    SWITCH,
    NetworkShell,
    list_failure_ids,
)
from helpers.shell_runner import ShellResult

pytestmark = pytest.mark.not_quick

UNITS = "/etc/systemd/system"
NEW_RESOLVER = "nameserver 10.0.0.53\n"
SCRIPT_DIGEST = hashlib.sha256(b"script\n").hexdigest()
# The running network follows the file at each reload. The unit runs at once, and its time ends at its first sleep.
NODE = f"""
digest={SCRIPT_DIGEST}
prints print_login_address
prints print_firewall_rules
prints print_kernel_settings
prints print_repair_commands
prints print_carried_state
prints new_network
print_running_state() {{ cat /run/running; }}
print_restorable_state() {{ print_running_state; }}
network_text() {{ cat {INTERFACES}; }}
network_files() {{ stage_file {INTERFACES} "$described_lines"; }}
run_missing() {{ echo "${{1##*/}}" >>/run/events; }}
change_network() {{
    echo "$1" >>/run/events
    put_network "$1"
    printf '{NEW_RESOLVER}' >{RESOLV_CONF}
    echo 'ip link set eth0 up' >/run/running
    if grep -q vmbr0 {INTERFACES}; then echo "$network_state" >>/run/running; fi
}}
try() ( sleep() {{ exit 143; }}; call=network-try; switch_part )
back() ( call=network-back; switch_part )
systemctl() {{
    command systemctl "$@" || return
    if [ "$1" = start ]; then try; back; fi
    return 0
}}
"""
ROLL_BACK = f"call=rollback; roll_back_network {INTERFACES}"
PREPARE = "prepare_network_change '' 9"
BOOT = "(call=network-boot; switch_part)"
KEPT, REVERTED = ["new", "carried"], ["new", "carried", "old", "before"]


class Node(NetworkShell):
    def run(self, commands: str, stdin: str = "") -> ShellResult:
        return super().run(NODE + commands, stdin)

    def list_events(self) -> list[str]:
        """Returns the networks that were brought up, and the files whose running state was restored."""
        return (self.read("/run/events") or "").split()

    def list_stages(self) -> list[str]:
        return [path.name for path in self.get_path(SWITCH).glob("is-*")]

    def assert_cleaned_up(self) -> None:
        assert list(self.get_path("/etc").rglob("pvegen-switch*")) == []

    def assert_original_files(self) -> None:
        assert (self.read(INTERFACES), self.read(RESOLV_CONF)) == (OLD_FILE, OLD_RESOLVER)


@pytest.fixture
def node(tmp_path: Path) -> Node:
    node = Node(tmp_path)
    node.write(f"{UNITS}/multi-user.target.wants/networking.service")
    node.write("/run/running", "ip link set eth0 up\n")
    return node


@pytest.fixture
def applied(node: Node) -> Node:
    """Returns the node after a successful network change."""
    node.write(f"{STORE}/paths", f"bridge network {hashlib.sha256(NEW_FILE.encode()).hexdigest()} {INTERFACES}\n")
    node.write(f"{STORE}/first{node.get_path(INTERFACES)}", OLD_FILE)
    node.write(f"{STORE}/resolv.first", OLD_RESOLVER)
    node.write(f"{STORE}/resolv.last", NEW_RESOLVER)
    node.write(INTERFACES, NEW_FILE)
    node.write(RESOLV_CONF, NEW_RESOLVER)
    return node


def inject(node: Node, failure: str) -> str:
    """Makes a program fail if `failure` is "PROGRAM: GLOB". Any other text is shell code, which is returned."""
    program, separator, pattern = failure.partition(": ")
    if not separator:
        return failure
    node.fail(program, pattern)
    return ""


def test_a_network_that_passes_its_test_is_kept_and_recorded(node: Node) -> None:
    node.write("/run/running", "ip link set eth1 down\n")
    result = node.run("switch_over")
    assert (result.status, node.list_events()) == (0, KEPT)
    assert f"changed: {INTERFACES}" in result.stdout
    assert node.read(INTERFACES) == node.read(f"{STORE}/written{node.get_path(INTERFACES)}") == NEW_FILE
    assert (node.read(f"{STORE}/resolv.first"), node.read(f"{STORE}/resolv.last")) == (OLD_RESOLVER, NEW_RESOLVER)
    assert node.read(f"{STORE}/links") == "eth1 down\n"
    assert node.list_calls("systemctl").count("systemctl start pvegen-switch") == 1
    assert node.list_calls("udevadm") == []
    node.assert_cleaned_up()


# A directory in the place of a file makes the shell's own write fail.
UNWRITABLE_FILES = ("old-text", "before", "filters", "behind", "state", "paths", "carried", "must-answer", "cluster")
WRITE_FAILURES = [
    *(f"mkdir -p {SWITCH}/{name}" for name in UNWRITABLE_FILES),
    f"mkdir -p {SWITCH}/directories; prints is_created_directory",
    f"path={INTERFACES}; mkdir -p $switch/new$path",
    f"mkdir {STORE}/links",
    "mkdir: *-switch",
    "mkdir: *-switch/old*",
    "cp: *script.sh",
    "cp: *resolv.conf *-switch",
    "cp: *copy.new",
    "cp: *small.ran",
    "cp: *resolv.first",
    "cp: *-switch/old*",
    "cp: *-switch/new*",
    "mv: *copy.new *",
    "touch: paths *",
    "touch: *manual",
    "touch: *is-for-now",
    "sync: *etc/.*",
]


@pytest.mark.parametrize(
    ("failure", "message"),
    [
        *((failure, "file.failed") for failure in WRITE_FAILURES),
        ("put /root/pve1.sh edited", "switch.replaced"),
        ("put /run/running 'sysctl -q -w net/ipv4/conf/all/forwarding=0'", "switch.no_state"),
        (f"mkdir {UNITS}/pvegen-switch.service", "switch.no_guard"),
        (f"mkdir {UNITS}/pvegen-switch-boot.service", "switch.no_guard"),
        ("ln: *", "switch.no_guard"),
        ("systemctl: daemon-reload", "switch.no_guard"),
        ("systemctl: start *", "switch.refused"),
        ("mv: *is-for-now *", "switch.refused"),
    ],
)
def test_a_failed_preparation_leaves_the_network_unchanged(node: Node, failure: str, message: str) -> None:
    result = node.run(f"{inject(node, failure)}\nconfirm=manual; switch_over")
    assert (result.status, node.list_events()) == (1, [])
    assert has_script_message(result.stdout, message)
    assert node.read(f"{STORE}/paths") == "# paths\n"
    node.assert_original_files()
    node.assert_cleaned_up()


@pytest.mark.parametrize(
    ("failure", "message"),
    [
        ("ping: *", "switch.answer"),
        ("prints print_carried_state 'ip address add 10.5.0.1/24 dev vmbr0'", "switch.seen"),
        ("mv: *.interfaces.pvegen *", "switch.seen"),
        ("mv: *is-kept", "switch.nothing_seen"),
        ("failing filter_missing", "switch.nothing_seen"),
        ("confirm=manual", "switch.nothing_seen"),
        ("confirm=manual; failing back", "switch.nothing_seen"),
    ],
)
def test_a_network_that_does_not_pass_its_test_is_reverted(node: Node, failure: str, message: str) -> None:
    node.write("/sys/class/net/vmbr0/mtu")
    result = node.run(f"{inject(node, failure)}\nswitch_over")
    assert (result.status, node.list_events()) == (1, REVERTED)
    assert has_script_message(result.stdout, "switch.reverted") and has_script_message(result.stdout, message)
    assert not has_script_message(result.stdout, "switch.not_back")
    assert [call for call in node.list_calls("ip") if "delete" in call] == ["ip link delete vmbr0"]
    assert node.read(f"{STORE}/paths") == "# paths\n"
    node.assert_original_files()
    node.assert_cleaned_up()


COROSYNC_CONF = """\
nodelist {
  node {
    name: pve1
    ring0_addr: 10.9.0.1
  }
  node {
    name: pve2
    ring0_addr: 10.9.0.2
    ring1_addr: second-link
  }
}
quorum {
  device {
    net {
      host: 10.7.0.9
    }
  }
}
totem {
  cluster_name: small
}
"""
# A member whose corosync gets a token whenever it is asked. `later` is true once the new network is up.
MEMBER = f"""
later() {{ grep -q vmbr0 {INTERFACES}; }}
answers() {{ true; }}
has_quorum() {{ true; }}
is_up() {{ [ "$1" = pve1 ]; }}
getent() {{ echo 10.8.0.2 STREAM; }}
"""
TOKEN_COUNTER = 'echo >>/run/tokens; echo "stats.srp.orf_token_rx (u64) = $(wc -l </run/tokens)"'


def lose(address: str) -> str:
    return f'answers() {{ [ "$1" != {address} ] || ! later; }}'


@pytest.mark.parametrize(
    ("setup", "lost"),
    [
        ("", ""),
        *((lose(address), address) for address in ("10.9.0.1", "10.9.0.2", "10.8.0.2", "10.7.0.9")),
        ('answers() { [ "$1" != 10.9.0.2 ]; }', ""),
        ("has_quorum() { ! later; }", "quorum"),
        ("failing has_quorum", ""),
        ("prints read_token_count 7", "quorum"),
        ("prints read_token_count", ""),
        (f"activate=reboot; {lose('10.9.0.2')}", ""),
        (f"activate=reboot; {lose('10.9.0.2')}; is_up() {{ true; }}", "10.9.0.2"),
        ("activate=reboot; has_quorum() { ! later; }", "quorum"),
    ],
)
def test_a_member_must_keep_its_quorum_and_corosync_addresses(node: Node, setup: str, lost: str) -> None:
    node.write("/etc/pve/corosync.conf", COROSYNC_CONF)
    node.mock("corosync-cmapctl", TOKEN_COUNTER)
    result = node.run(f"{MEMBER}{setup}\n{PREPARE}; activate=now; bring_up new; passes_test")
    missing = str(node.read(f"{SWITCH}/missing"))
    assert (result.status, bool(missing)) == (int(bool(lost)), bool(lost)), result.output
    if lost == "quorum":
        assert has_script_message(missing, "switch.quorum")
    elif lost:
        assert has_script_message(missing, "switch.link", address=lost)


def test_a_confirmed_network_is_kept_although_its_gateway_is_silent(node: Node) -> None:
    node.fail("ping")
    result = node.run("put $switch/confirmed; confirm=manual; switch_over")
    assert (result.status, node.list_events()) == (0, KEPT)


def test_files_are_restored_on_a_disk_that_is_too_full_for_a_copy(node: Node) -> None:
    node.fail("cp", "*-switch/old*.pvegen")
    assert node.run("confirm=manual; switch_over").status == 1
    node.assert_original_files()


def test_a_file_that_cannot_be_restored_is_saved_and_reported(node: Node) -> None:
    node.fail("cp", "*-switch/old*.pvegen")
    node.fail("ln", "-f *")
    result = node.run("confirm=manual; switch_over")
    assert result.status == 1 and has_script_message(result.stdout, "switch.file_not_back", path=INTERFACES)
    assert node.read(f"{STORE}/old-network{node.get_path(INTERFACES)}") == OLD_FILE


def test_dns_servers_that_cannot_be_restored_are_reported(node: Node) -> None:
    node.fail("mv", "*resolv.conf")
    result = node.run("confirm=manual; switch_over")
    assert result.status == 1 and has_script_message(result.stdout, "switch.not_back", seen=RESOLV_CONF)


def test_a_node_without_resolv_conf_is_reverted_completely(node: Node) -> None:
    result = node.run(f"rm {RESOLV_CONF}; confirm=manual; switch_over")
    assert node.list_events() == REVERTED and not has_script_message(result.stdout, "switch.not_back")


def test_a_revert_removes_new_files_and_only_new_directories(node: Node) -> None:
    result = node.run(f"""
        mkdir /etc/present
        stage_file /etc/present/a.link text; stage_file /etc/created/b text; stage_file {INTERFACES} ''
        put_network new; find /etc/present /etc/created /etc/network -type f
        put_network old""")
    assert result.stdout.split() == ["/etc/present/a.link", "/etc/created/b"]
    assert list(node.get_path("/etc/present").iterdir()) == [] and not node.get_path("/etc/created").exists()
    assert "/etc/created" in str(node.read(f"{STORE}/paths")).split()
    assert node.list_calls("udevadm") == ["udevadm control --reload"] * 2
    node.assert_original_files()


@pytest.mark.parametrize("failure", ["mkdir: *written*", "cp: *written*"])
def test_the_next_run_records_a_kept_network_if_that_has_failed(node: Node, failure: str) -> None:
    node.run(f"{PREPARE}; try")
    result = node.run(f"{inject(node, failure)}end_network_change")
    assert (result.status, node.list_stages()) == (1, ["is-kept"])

    node.repair(failure.partition(":")[0])
    assert has_script_message(node.run("end_earlier_network_change").stdout, "switch.was_kept")
    assert node.read(f"{STORE}/written{node.get_path(INTERFACES)}") == NEW_FILE
    node.assert_cleaned_up()


@pytest.mark.parametrize(
    ("ending", "events", "stages"),
    [
        ("end_network_change", REVERTED, []),
        ("end_earlier_network_change", REVERTED, []),
        (BOOT, KEPT, ["is-restored"]),
        ("prints systemctl stopping; back", KEPT, ["is-restored"]),
    ],
    ids=["Ctrl+C", "next run", "power cut", "shutdown"],
)
def test_an_interrupted_test_is_reverted(node: Node, ending: str, events: list[str], stages: list[str]) -> None:
    result = node.run(f"confirm=manual; {PREPARE}; try; {ending}")
    assert (result.status, node.list_events(), node.list_stages()) == (0, events, stages)
    assert has_script_message(result.stdout, "switch.was_reverted") == (ending == "end_earlier_network_change")
    node.assert_original_files()


@pytest.mark.parametrize(
    ("meanwhile", "stage", "file"),
    [
        ("", "is-kept", NEW_FILE),
        ("ping: *", "is-restored", OLD_FILE),
        ("sync: *-switch/", "is-restored", OLD_FILE),
        ("touch: *at-boot", "is-for-reboot", OLD_FILE),
        ("mv: *is-for-reboot *", "is-for-reboot", OLD_FILE),
        (f"put {INTERFACES} edited", "is-restored", "edited\n"),
    ],
)
def test_a_change_for_the_next_boot(node: Node, meanwhile: str, stage: str, file: str) -> None:
    result = node.run("activate=reboot; switch_over")
    assert (result.status, node.list_stages(), node.list_events()) == (1, ["is-for-reboot"], [])
    assert node.read(f"{SWITCH}/before") == ""
    node.assert_original_files()

    node.run(f'{inject(node, meanwhile)}\n{BOOT}; put /run/running "$network_state"; try; back')
    assert (node.list_stages(), node.read(INTERFACES)) == ([stage], file)
    assert "new" not in node.list_events()
    assert [call for call in node.list_calls("ip") if "delete" in call] == []


def test_a_boot_leaves_a_finished_change_alone(node: Node) -> None:
    node.run(f"put $switch/is-kept; {BOOT}")
    assert sorted(path.name for path in node.get_path(SWITCH).iterdir()) == ["is-kept", "log"]


@pytest.mark.parametrize(
    ("setup", "status", "is_cancelled"),
    [
        ("", 78, False),
        ("digest=other", 0, True),
        ("digest=other only=names", 78, False),
        ("call=rollback", 0, True),
        ("call=rollback only=names", 0, False),
    ],
)
def test_only_another_network_cancels_a_scheduled_change(
    node: Node, setup: str, status: int, is_cancelled: bool
) -> None:
    node.write(f"{SWITCH}/is-for-reboot")
    node.write(f"{SWITCH}/script.sh", f"digest='{SCRIPT_DIGEST}'\n")
    result = node.run(f"{setup}\nend_earlier_network_change; begin_network_run")
    assert (result.status, node.list_stages() == []) == (status, is_cancelled)


@pytest.mark.parametrize(("old_status", "status"), [(0, 0), (1, 78)])
def test_a_change_by_an_old_release_must_end_first(node: Node, old_status: int, status: int) -> None:
    node.write(f"{STORE}/network/script.sh", f"exit {old_status}")
    assert node.run("end_earlier_network_change; begin_network_run").status == status
    assert node.list_calls("systemctl") == []


@pytest.mark.parametrize(
    ("stage", "meanwhile", "status", "message"),
    [
        ("is-trying", "sleep() { mv $switch/is-trying $switch/is-kept; }", 0, "switch.confirmed"),
        ("is-trying", "sleep() { mv $switch/is-trying $switch/is-restored; }", 1, "switch.too_late"),
        ("is-trying", "failing systemctl; put $switch/missing route", 1, "switch.seen"),
        ("is-for-reboot", "", 1, "switch.nothing"),
    ],
)
def test_confirm_reports_the_real_result(node: Node, stage: str, meanwhile: str, status: int, message: str) -> None:
    node.write(f"{SWITCH}/{stage}")
    result = node.run(f"{meanwhile}\ntraces keep_firewall; call=confirm subtest=''; confirm_switch")
    assert result.status == status and has_script_message(result.output, message)
    assert node.get_path(f"{SWITCH}/confirmed").exists() == (stage == "is-trying")
    assert ("keep_firewall" in result.stdout) == (stage != "is-trying")
    assert not has_script_message(result.output, "switch.nothing_seen")


@pytest.mark.parametrize(
    ("present", "restored"),
    [(NEW_RESOLVER, OLD_RESOLVER), ("# edited\n", "# edited\n"), ("# Generated by dhcpcd\n", NEW_RESOLVER)],
)
def test_rollback_restores_the_network_and_keeps_edited_dns_servers(applied: Node, present: str, restored: str) -> None:
    applied.write(RESOLV_CONF, present)
    result = applied.run(ROLL_BACK)
    assert (result.status, applied.read(INTERFACES), applied.read(RESOLV_CONF)) == (0, OLD_FILE, restored)
    assert result.stdout.count("changed: ") == 1
    assert applied.read(f"{STORE}/links") is None
    applied.assert_cleaned_up()


@pytest.mark.parametrize(
    ("failure", "failure_ids", "events"),
    [
        (f'blocked="\n{INTERFACES}\n"', [], []),
        ("failing merge_into_first", ["rollback.left"], []),
        ("cat: *small/first*", ["switch.no_original"], []),
        ("rm /root/pve1.sh", ["switch.no_file"], []),
        ("put /run/running 'ip link set tap100i0 master vmbr0'", ["net.guests"], []),
        ("prints what_boots 'ip link set eth0 master br9'", ["net.dormant"], []),
        ("cp: *-switch/resolv.first", [], []),
        ("confirm=manual", ["switch.not_first"], REVERTED),
    ],
)
def test_a_failed_rollback_keeps_the_present_network(
    applied: Node, failure: str, failure_ids: list[str], events: list[str]
) -> None:
    result = applied.run(f"{inject(applied, failure)}\n{ROLL_BACK}")
    assert (applied.read(INTERFACES), applied.read(RESOLV_CONF)) == (NEW_FILE, NEW_RESOLVER)
    assert (result.status, list_failure_ids(result), applied.list_events()) == (1, failure_ids, events)


def test_edited_dns_servers_are_not_lost_if_rollback_cannot_write_them(applied: Node) -> None:
    applied.write(RESOLV_CONF, "# edited\n")
    applied.fail("mv", "*resolv.conf")
    assert applied.run(ROLL_BACK).status == 1
    applied.repair("mv")
    assert (applied.run("end_earlier_network_change").status, applied.read(RESOLV_CONF)) == (0, "# edited\n")


def test_rollback_does_not_replace_an_unchanged_resolv_conf(applied: Node) -> None:
    """The file may be immutable."""
    applied.write(f"{STORE}/resolv.first", NEW_RESOLVER)
    applied.record("mv")
    assert applied.run(ROLL_BACK).status == 0
    assert [call for call in applied.list_calls("mv") if call.endswith(RESOLV_CONF)] == []


def test_rollback_does_not_restart_the_original_network(applied: Node) -> None:
    applied.write(INTERFACES, OLD_FILE)
    assert (applied.run(ROLL_BACK).status, applied.list_events()) == (0, [])


def test_rollback_removes_a_file_without_an_original(applied: Node) -> None:
    result = applied.run(f"rm -r {STORE}/first; {ROLL_BACK}")
    assert (result.status, applied.read(INTERFACES)) == (0, None)


@pytest.mark.parametrize(
    ("setup", "original"),
    [
        ("", OLD_RESOLVER),
        (f"put {RESOLV_CONF} edited", "edited\n"),
        (f"ln -sf {INTERFACES} {RESOLV_CONF}", OLD_RESOLVER),
    ],
)
def test_only_an_edit_replaces_the_original_dns_servers(applied: Node, setup: str, original: str) -> None:
    assert (applied.run(f"{setup}\nsave_resolver first").status, applied.read(f"{STORE}/resolv.first")) == (0, original)


@pytest.mark.parametrize(
    ("commands", "status", "message"),
    [
        ("put $switch/script.sh; end_earlier_network_change", 78, "no_network.unfinished"),
        (f"put {STORE}/network/script.sh; end_earlier_network_change", 78, "no_network.build_do"),
        ("end_earlier_network_change", 0, ""),
        ("put $switch/is-trying; confirm_switch", 1, "no_network.confirm"),
        ("call=confirm; confirm_switch", 1, "switch.nothing"),
        ("keep_firewall() { exit 0; }; confirm_switch", 0, ""),
        ("call=network-try; switch_part", 64, "call.unknown"),
        (f"put {STORE}/network.sh; {ROLL_BACK}", 1, "no_network.run_do"),
        (f"put {STORE}/newest.sh '# RUNTIME 1 none 0'; {ROLL_BACK}", 1, "no_network.build_do"),
        ("roll_back_network ''", 0, ""),
        (f"put {STORE}/newest.sh; failing mv; begin_network_run", 1, "file.failed"),
        (f"put {STORE}/newest.sh; begin_network_run; test -e {STORE}/network.sh", 0, ""),
        (f"put {STORE}/newest.sh; call=rollback; begin_network_run; test -e {STORE}/newest.sh", 0, ""),
        (f"put {STORE}/newest.sh; prints stays_older; begin_network_run; test -e {STORE}/newest.sh", 0, ""),
        ("begin_network_run", 0, ""),
    ],
)
def test_a_script_without_network_code_leaves_the_network_to_the_earlier_one(
    tmp_path: Path, commands: str, status: int, message: str
) -> None:
    shell = NetworkShell(tmp_path, "none")
    result = shell.run(f"roll_units=''; failing stays_older; {commands}")
    assert (result.status, shell.read(INTERFACES), shell.list_calls("ip", "systemctl")) == (status, OLD_FILE, [])
    assert has_script_message(result.output, message) if message else result.output == ""
