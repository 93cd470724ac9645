"""The commands of update.sh: which one is due, what they refuse, and what `back` reverts."""

from __future__ import annotations

import fcntl
import json
import os
import signal
from pathlib import Path

import pytest
from helpers.terminal import Terminal
from helpers.update_support import LOCK, ScriptedNode

KERNEL = "Inst proxmox-kernel-6.14 [6.14.8-1] (6.14.8-2 stable [all])"
EVACUATED = "format 2\nevacuated\n"


@pytest.fixture
def node(node: ScriptedNode) -> ScriptedNode:
    node.set_version("9.0.3")
    return node


def set_verify_failures(node: ScriptedNode, *failures: str) -> None:
    points = "".join(f"    not ok {number} - {text}\n" for number, text in enumerate(failures, 2))
    report = f"# Subtest: names\n    ok 1 - fine\n{points}not ok 1 - names\n# {len(failures)} failed"
    (node.folder / "pve1.sh").write_text(
        f"echo \"pve1.sh $*\" >>{node.root}/calls\necho '{report}'\nexit {int(bool(failures))}\n"
    )


def is_locked(node: ScriptedNode) -> bool:
    return (node.root / LOCK).parent.exists()


@pytest.mark.parametrize(
    ("kind", "notes", "is_staged", "has_guest", "action"),
    [
        ("-", None, False, True, "-"),
        ("!", EVACUATED, False, False, "!"),
        ("small", None, False, True, "packages"),
        ("packages", None, False, False, "guests"),
        ("packages", "format 2\n", False, False, "guests"),
        ("packages", EVACUATED, False, True, "guests"),
        ("packages", EVACUATED, False, False, "packages"),
        ("packages", "qm 100\n", False, False, "packages"),  # the lock of pvegen 0.3.0
        ("reboot", None, False, True, "guests"),
        ("reboot-first", EVACUATED, False, False, "reboot"),
        ("reboot", EVACUATED, False, True, "guests"),
        ("reboot", f"{EVACUATED}changed disarm\n", False, True, "back"),
        ("-", EVACUATED, False, False, "back"),
        ("upgrade", EVACUATED, True, True, "guests"),
        ("upgrade", EVACUATED, True, False, "packages"),
        ("upgrade", EVACUATED, False, False, "back"),
        ("repair", None, False, True, "packages"),
        ("repair", EVACUATED, True, True, "packages"),
    ],
)
def test_one_action_is_due_in_every_state(
    node: ScriptedNode, kind: str, notes: str | None, is_staged: bool, has_guest: bool, action: str
) -> None:
    if notes is not None:
        node.write(LOCK, notes)
    if is_staged:
        node.write("etc/apt/trixie/sources.list")
    node.add_guest(100, status="running" if has_guest else "stopped")
    assert node.call("select_next_action", kind).stdout == f"{action}\n"


@pytest.mark.parametrize(
    ("kind", "is_started", "has_failed", "is_allowed"),
    [
        ("packages", False, False, True),
        ("!", False, False, True),
        ("upgrade", False, False, True),
        ("reboot", True, False, True),
        ("-", True, False, True),
        ("upgrade", True, False, False),
        ("repair", False, False, False),
        ("repair", True, True, True),
        ("!", True, False, True),
    ],
)
def test_back_cancels_an_update_unless_an_upgrade_or_a_repair_is_unfinished(
    node: ScriptedNode, kind: str, is_started: bool, has_failed: bool, is_allowed: bool
) -> None:
    node.write(LOCK, EVACUATED)
    if has_failed:
        node.write("run/pvegen-update.failed")
    node.write("etc/apt/trixie/begun.save" if is_started else "etc/apt/trixie/sources.list")
    assert node.run(f"action=back kind={kind}; require_due_action").returncode == (0 if is_allowed else 78)


@pytest.mark.parametrize(
    ("pve1", "pve2", "pve3", "expected"),
    [
        ("- - x", "guests packages x", "guests packages x", "pve2 guests"),
        ("- - x", "- - x", "- - x", ""),
        ("guests upgrade x", "guests packages x", "guests packages-first x", "pve3 guests"),
        ("guests upgrade x", "guests packages x", "packages small-first x", "pve3 packages"),
        ("- - x", "guests packages x", "guests upgrade x", "pve3 guests"),
        ("! ! apt-get fails", "guests packages x", "? ? is offline", "pve2 guests"),
        ("- - x", "mount medium x", "- - x", "pve2 mount"),
        ("mount medium x", "mount medium x", "guests packages x", "pve3 guests"),
        ("guests upgrade x", "mount upgrade x", "mount medium-first x", "pve3 mount"),
    ],
)
def test_the_survey_lists_nodes_by_name_and_selects_the_next_by_priority(
    node: ScriptedNode, pve1: str, pve2: str, pve3: str, expected: str
) -> None:
    node.set_members(pve3=1, pve1=1, pve2=1)
    answers = f"case $1 in pve1) say '{pve1}' ;; pve2) say '{pve2}' ;; *) say '{pve3}' ;; esac"
    lines = node.run(f'query_node() {{ {answers}; }}\nsurvey_nodes\nsay "=$next"').stdout.splitlines()
    assert lines[-1] == f"={expected}" and [line.split()[0] for line in lines[:3]] == ["pve1", "pve2", "pve3"]


def test_a_usage_error_lists_only_the_commands(node: ScriptedNode) -> None:
    done = node.call("main", "--check")
    error, *usage = done.stderr.splitlines()
    assert (done.returncode, error) == (64, "Unknown argument: --check")
    assert usage and all(line.startswith("sh update.sh") for line in usage)


@pytest.mark.not_quick
def test_a_node_that_does_not_answer_stops_the_update(node: ScriptedNode) -> None:
    node.set_updates(KERNEL)
    node.mock("ssh", "echo 'Waiting for pve-cluster to start ...' >&2; exit 78")
    done = node.call("main", "guests")
    assert done.returncode == 78 and "unreachable by SSH: pve2 pve3" in done.stderr


@pytest.mark.not_quick
def test_guests_do_not_migrate_to_an_older_release(node: ScriptedNode) -> None:
    node.set_updates(KERNEL)
    node.mock("ssh", "echo 'guests upgrade x'")
    done = node.call("main", "guests")
    assert done.returncode == 78 and "Upgrade pve2 pve3, or: sh update.sh guests off" in done.stderr


def test_running_tasks_block_the_update_but_consoles_do_not(node: ScriptedNode) -> None:
    node.set_api(
        "/nodes/pve1/tasks",
        [
            *({"type": kind, "status": "RUNNING"} for kind in ("vncshell", "vzdump")),
            {"type": "qmstart", "status": "OK"},
        ],
    )
    assert node.call("require_quiet_cluster").stderr.endswith("have ended: vzdump\n")


@pytest.mark.not_quick
def test_a_node_does_not_reboot_if_another_has_gone_offline_since_the_update_began(node: ScriptedNode) -> None:
    node.write(LOCK, EVACUATED)
    node.set_members(pve1=1, pve2=0, pve3=1)
    refused = node.call("run_reboot")
    assert (refused.returncode, node.list_calls("systemctl reboot")) == (78, [])
    assert "these nodes are offline: pve2" in refused.stderr


def test_a_wait_counts_the_time_that_its_command_takes(node: ScriptedNode) -> None:
    node.mock("sleep", ":")
    node.mock(
        "slow", f"IFS=. read -r now _ <{node.root}/proc/uptime; echo $((now + 60)).00 >{node.root}/proc/uptime; exit 1"
    )
    assert node.call("wait_for", "120", "it", "slow").returncode == 1 and len(node.list_calls("^slow")) == 2


def test_the_output_of_a_perl_program_is_read_to_its_end(node: ScriptedNode) -> None:
    node.set_ha("vm: 100\n")
    node.mock(
        "ha-manager",
        "trap '' PIPE; echo node-maintenance; seq 100000 2>/dev/null || echo 'broken pipe' >>" + f"{node.root}/calls",
    )
    assert node.call("can_use_maintenance").returncode == 0 and node.list_calls("broken pipe") == []


@pytest.mark.not_quick
def test_a_single_node_shuts_its_guests_down_and_starts_them_again(tmp_path: Path) -> None:
    node = ScriptedNode(tmp_path, nodes=("pve1",))
    (node.root / "etc/corosync/corosync.conf").unlink()
    node.write("etc/pve/.members", json.dumps({"nodename": "pve1", "version": 0}))
    node.set_version("9.0.3")
    node.set_memory(pve1=10)
    node.set_updates(KERNEL)
    node.add_guest(100)
    assert node.call("main", "guests").returncode == 78 and not is_locked(node)
    assert node.call("main", "guests", answer="yes\n").stdout.endswith("Next, on pve1: sh update.sh packages\n")
    assert node.call("main", "back").returncode == 0 and not is_locked(node)
    assert node.list_calls("--download-only|^qm (shutdown|start) 100") == [
        "--download-only",
        "qm shutdown 100",
        "qm start 100",
    ]


@pytest.mark.not_quick
def test_a_small_update_leaves_the_guests_running(node: ScriptedNode) -> None:
    node.add_guest(100, config="usb0: host=1-2\n")
    node.set_updates("Inst pve-docs [1] (2 stable [all])")
    node.mock("systemd-run", f"test -e {node.root}/{LOCK} && : >{node.root}/simulation")
    assert node.call("main").stdout.endswith("Next, on pve1: sh update.sh packages\n")
    assert node.call("main", "packages").stdout.endswith("Nothing is left to do.\n")
    assert not is_locked(node) and node.list_calls("^qm (shutdown|migrate|start)") == []


def test_a_failure_that_two_checks_report_gets_one_warning(node: ScriptedNode) -> None:
    failures = "packages: debian.sources differs\npackages: system is missing\npackages: debian.sources differs"
    assert node.call("list_failure_warnings", failures).stdout.splitlines() == [
        "Warning: this check already fails before the update: packages: debian.sources differs",
        "Warning: this check already fails before the update: packages: system is missing",
    ]


@pytest.mark.not_quick
def test_earlier_failures_are_confirmed_once_and_only_new_ones_block(node: ScriptedNode) -> None:
    node.set_updates(KERNEL)
    set_verify_failures(node, "old")
    refused = node.call("main", "guests")
    assert refused.returncode == 78 and "already fails before the update: names: old" in refused.stdout
    assert node.call("main", "guests", answer="yes\n").returncode == 0
    set_verify_failures(node, "old", "new")
    assert node.call("run_guests").returncode == 0, "it neither asks again nor accepts the new failure"
    blocked = node.call("main", "back")
    assert (
        blocked.returncode == 1
        and "names: new" in blocked.stderr
        and "names: old" not in blocked.stderr
        and is_locked(node)
    )
    set_verify_failures(node, "old")
    assert node.call("main", "back").returncode == 0 and not is_locked(node)


@pytest.mark.not_quick
def test_an_earlier_failure_is_recognized_although_its_value_has_changed(node: ScriptedNode) -> None:
    node.write(LOCK, f"{EVACUATED}failure names: the version is right\n")
    set_verify_failures(node, "the version is right; found: 8.4.14")
    assert node.call("require_no_new_failures").returncode == 0


@pytest.mark.not_quick
def test_an_earlier_failure_is_recognized_by_its_id(node: ScriptedNode) -> None:
    def set_failure(failure_id: str, text: str) -> None:
        tap = f"# Subtest: requirements\n    # id: {failure_id}\n    not ok 1 - host: {text}"
        (node.folder / "pve1.sh").write_text(f"echo '{tap}'; exit 1")

    set_failure("need.version|package=a|found=1", "a 1 is too old")
    node.write(LOCK, f"{EVACUATED}failure {node.call('list_verify_failures').stdout}")
    set_failure("need.version|package=a|found=2", "a 2 ist zu alt")
    assert node.call("require_no_new_failures").returncode == 0
    set_failure("need.version|package=b|found=1", "a 1 is too old")
    blocked = node.call("require_no_new_failures")
    assert blocked.returncode == 1 and "  requirements: host: a 1 is too old\n" in blocked.stderr


@pytest.mark.not_quick
def test_repository_failures_are_not_accepted_as_earlier_failures_in_an_upgrade(node: ScriptedNode) -> None:
    (node.folder / "pve1.sh").write_text("printf '%s\\n' '# Subtest: packages' '    not ok 1 - sources'; exit 1")
    assert node.run("kind=packages-first; list_earlier_failures").stdout == "packages: sources\n"
    assert node.run("kind=upgrade; list_earlier_failures").stdout == ""


@pytest.mark.not_quick
def test_a_guest_that_cannot_return_keeps_the_lock(node: ScriptedNode) -> None:
    node.add_guest(100, node="pve2")
    node.write(LOCK, f"{EVACUATED}qm 100\n")
    node.mock("ssh", "case $* in *' qm status '*) echo 'status: running' ;; *) exit 1 ;; esac")
    assert "could not be migrated back: VM 100" in node.call("main", "back").stderr and is_locked(node)
    assert node.call("main", "back", "force").returncode == 0 and not is_locked(node)


@pytest.mark.not_quick
def test_back_fails_if_ha_stops_responding_during_a_return(node: ScriptedNode) -> None:
    node.add_guest(100, node="pve2")
    node.set_ha("vm: 100\n")
    node.write(LOCK, f"{EVACUATED}qm 100\n")
    node.mock(
        "ssh",
        f"echo 'status: running'; case $* in *' qm migrate '*) echo queued >{node.root}/etc/pve/ha/crm_commands ;; esac",
    )
    done = node.call("main", "back")
    assert done.returncode == 1 and "HA manager does not respond" in done.stderr and is_locked(node)


@pytest.mark.not_quick
def test_back_waits_for_the_migration_of_a_killed_run(node: ScriptedNode) -> None:
    node.write(LOCK, EVACUATED)
    node.set_api("/nodes/pve1/tasks", [{"type": "qmigrate", "status": "RUNNING"}])
    assert "still running on pve1: qmigrate" in node.call("main", "back").stderr and is_locked(node)


@pytest.mark.not_quick
def test_an_upgrade_that_was_given_up_and_repaired_manually_is_finished(node: ScriptedNode) -> None:
    sources = node.write("etc/apt/sources.list", "bookworm")
    node.write("etc/apt/sources.list.d/other")
    for name in ("sources.list", "begun.save", "paused.save"):
        node.write(f"etc/apt/trixie/{name}", "trixie")
    assert (
        node.call("main", "guests").stdout.endswith("sh update.sh back\n")
        and "changed release" in (node.root / LOCK).read_text()
    )
    assert node.call("main", "back").stdout.endswith("Nothing is left to do.\n") and sources.read_text() == "trixie"


@pytest.mark.not_quick
def test_back_force_releases_the_lock_despite_new_failures(node: ScriptedNode) -> None:
    node.write(LOCK, EVACUATED)
    set_verify_failures(node, "new")
    assert "sh update.sh back force" in node.call("main", "back").stderr
    assert node.call("main", "back", "force").returncode == 0 and not is_locked(node)


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("path", "named"), [("etc/network/interfaces.new", "interfaces.new"), ("etc/pve/sdn/subnets.cfg", "SDN")]
)
def test_pending_network_changes_are_named_before_the_reboot(node: ScriptedNode, path: str, named: str) -> None:
    node.write(LOCK, EVACUATED)
    os.utime(node.write("etc/pve/sdn/.running-config"), (0, 0))
    node.write(path, "pending\n")
    refused = node.call("run_reboot")
    assert refused.returncode == 78 and named in refused.stdout and node.list_calls("systemctl reboot") == []
    assert node.call("run_reboot", answer="yes\n").returncode == 0 and node.list_calls("systemctl reboot")


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("notes", "calls"),
    [(EVACUATED, ["verify"]), (f"{EVACUATED}changed release\n", ["apply --only packages", "verify"])],
)
def test_described_sources_are_applied_after_an_upgrade(node: ScriptedNode, notes: str, calls: list[str]) -> None:
    (node.folder / "pve1.sh").write_text(f'step_packages() {{ :; }}\necho "pve1.sh $*" >>{node.root}/calls\n')
    node.write(LOCK, notes)
    assert node.call("run_back").returncode == 0 and node.list_calls("apply --only packages|verify") == calls


@pytest.mark.not_quick
@pytest.mark.parametrize(("words", "calls"), [(["back"], ["qm start", "verify"]), (["back", "off"], ["verify"])])
def test_local_guests_start_before_the_node_is_verified(node: ScriptedNode, words: list[str], calls: list[str]) -> None:
    """One of them may be the router that verify needs."""
    node.add_guest(100, status="stopped")
    node.write(LOCK, "qm 100\n")
    set_verify_failures(node, "new")
    assert node.call("main", *words).returncode == 1 and node.list_calls("qm start|verify") == calls


@pytest.mark.not_quick
def test_local_guests_start_at_once_although_another_node_is_offline(node: ScriptedNode) -> None:
    node.set_members(pve1=1, pve2=1, pve3=0)
    node.add_guest(100, status="stopped")
    node.write(LOCK, f"{EVACUATED}qm 100\n")
    set_verify_failures(node, "node pve3 is up")
    done = node.call("main", "back")
    assert done.returncode == 0 and "Offline nodes: pve3" in done.stdout and not is_locked(node)
    assert node.list_calls("^sleep|^qm start")[0] == "qm start"


@pytest.mark.parametrize(
    ("step", "key"),
    [("backup", "backup.last_run"), ("manager", "backup.last_run"), ("replication", "replication.last_runs")],
)
def test_a_job_that_has_failed_during_the_update_is_only_a_warning(node: ScriptedNode, step: str, key: str) -> None:
    node.write(LOCK, EVACUATED)
    report = f"# Subtest: {step}\n    # id: {key}|id=one\n    not ok 1 - job one has failed"
    (node.folder / "pve1.sh").write_text(f"echo '{report}'\nexit 1\n")
    done = node.call("require_no_new_failures")
    assert (done.returncode, done.stdout) == (0, f"Warning: {step}: job one has failed\n")


@pytest.mark.not_quick
def test_faults_that_stopped_guests_would_not_fix_are_only_warnings(node: ScriptedNode) -> None:
    node.write(LOCK, EVACUATED)
    keys = ["health.ha_disarmed", "health.time", "path.web|name=pve2", "backup.stalled|id=a"]
    keys += [f"health.{name}|name=a" for name in ("ha_disk", "ha_maintenance", "mtu", "inactive", "reserved")]
    report = "# Subtest: manager\n" + "".join(f"    # id: {key}\n    not ok 1 - fault\n" for key in keys)
    (node.folder / "pve1.sh").write_text(f"echo '{report}'\nexit 1\n")
    done = node.call("require_no_new_failures")
    assert (done.returncode, done.stdout) == (0, "Warning: manager: fault\n" * len(keys))


def test_a_guest_that_has_failed_to_start_does_not_keep_the_others_away(node: ScriptedNode) -> None:
    node.write(LOCK, EVACUATED)
    report = "# Subtest: health\n    # id: health.guest_start|guest=100\n    not ok 1 - fault"
    (node.folder / "pve1.sh").write_text(f"echo '{report}'\nexit 1\n")
    done = node.call("require_no_new_failures")
    assert (done.returncode, done.stdout) == (0, "Warning: health: fault\n")


def test_a_build_that_another_run_has_recorded_during_the_update_is_only_a_warning(node: ScriptedNode) -> None:
    node.write(LOCK, EVACUATED)
    report = "# Subtest: requirements\n    # id: build.other\n    not ok 1 - host: another build"
    (node.folder / "pve1.sh").write_text(f"echo '{report}'\nexit 1\n")
    done = node.call("require_no_new_failures")
    assert (done.returncode, done.stdout) == (0, "Warning: requirements: host: another build\n")


@pytest.mark.parametrize(
    ("step", "key"),
    [("join", "watch.up|name=pve3"), ("ha", "guest.gone|guest=100"), ("access", "guest.outlived_permission|guest=100")],
)
def test_a_briefly_offline_member_or_a_deleted_guest_is_no_new_failure(node: ScriptedNode, step: str, key: str) -> None:
    node.write(LOCK, EVACUATED)
    report = f"# Subtest: {step}\n    # id: {key}\n    not ok 1 - fault"
    (node.folder / "pve1.sh").write_text(f"echo '{report}'\nexit 1\n")
    assert node.call("require_no_new_failures").returncode == 0


@pytest.mark.not_quick
def test_back_names_the_offline_nodes_if_there_is_no_quorum(node: ScriptedNode) -> None:
    node.set_members(quorate=0, pve1=1, pve2=0, pve3=0)
    node.write(LOCK, EVACUATED)
    assert "no quorum. Offline nodes: pve2 pve3" in node.call("main", "back").stderr and is_locked(node)


@pytest.mark.not_quick
def test_back_reports_that_it_waits_for_the_boot_to_finish(node: ScriptedNode) -> None:
    node.mock("systemctl", "echo starting; exit 1")
    done = node.call("run_back")
    assert (
        done.returncode == 1
        and done.stderr.startswith("Waiting for this node")
        and "systemctl list-jobs" in done.stderr
    )


@pytest.mark.not_quick
def test_back_starts_the_guests_even_if_a_package_cannot_be_configured(node: ScriptedNode) -> None:
    node.add_guest(100, status="stopped")
    node.write(LOCK, f"{EVACUATED}qm 100\n")
    node.set_version("9.0.3", "iF ")
    node.mock("systemd-run", ":")
    failed = node.call("main", "packages")
    assert (node.root / LOCK).read_text() == f"{EVACUATED}qm 100\n", "there may be no quorum to write to /etc/pve"
    assert failed.returncode == 1 and "sh update.sh back" in failed.stderr
    done = node.call("main", "back", answer="yes\n")
    assert (
        done.returncode == 0
        and "Do not reboot" in done.stdout
        and node.list_calls("qm start 100")
        and not is_locked(node)
    )


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("notes", "reverts"), [("", True), (f"{EVACUATED}changed maintenance\n", True), (EVACUATED, False)]
)
def test_back_ends_the_maintenance_mode_only_if_the_update_enabled_it(
    node: ScriptedNode, notes: str, reverts: bool
) -> None:
    node.set_ha("vm: 100\n")
    node.write(LOCK, notes)
    assert node.call("run_back").returncode == 0 and bool(node.list_calls("node-maintenance disable pve1")) == reverts


@pytest.mark.not_quick
def test_the_maintenance_mode_also_ends_if_ha_was_disarmed_meanwhile(node: ScriptedNode) -> None:
    node.set_ha("vm: 100\n", node_status={"pve1": "maintenance"}, disarm={"mode": "freeze", "state": "disarmed"})
    node.write(LOCK, f"{EVACUATED}changed maintenance\n")
    assert node.call("run_back").returncode == 0
    assert node.list_calls("crm-command .*") == ["crm-command node-maintenance disable pve1"]


@pytest.mark.not_quick
@pytest.mark.parametrize("program", ["mkdir", "find", "grep", "sed"])
def test_notes_in_the_lock_file_survive_a_killed_run(node: ScriptedNode, program: str) -> None:
    lock = node.write(LOCK, "qm 100\n")
    node.mock(program, "kill -9 $PPID")
    node.run("take_update_lock; add_notes qm 102")
    assert lock.read_text().startswith("qm 100\n")
    (node.bin / program).unlink()
    assert (
        node.run("take_update_lock; add_notes qm '100\n102'").returncode == 0 and lock.read_text() == "qm 100\nqm 102\n"
    )


def test_a_started_guest_does_not_inherit_the_lock_of_the_node(node: ScriptedNode) -> None:
    node.mock("qm", "/bin/sleep 60 >/dev/null 2>&1 </dev/null &\necho $!")
    started = node.call("run_exclusively", "qm").stdout
    try:
        assert node.call("run_exclusively", "true").returncode == 0
    finally:
        os.kill(int(started), signal.SIGKILL)


@pytest.mark.not_quick
def test_a_second_run_names_the_first_or_shows_its_installation(node: ScriptedNode) -> None:
    first = node.run("action=guests; run_exclusively true; say $$").stdout.strip()
    node.write("var/log/pvegen-update.log", "Setting up x ...\n")
    directory = os.open(node.root / "run", os.O_RDONLY)
    fcntl.flock(directory, fcntl.LOCK_EX)
    assert f'process {first}, "sh update.sh guests"' in node.call("run_exclusively", "true").stderr
    node.mock("systemctl", "exit 0")
    assert node.call("run_exclusively", "true").stdout == "Setting up x ...\n"
    os.close(directory)


@pytest.mark.not_quick
@pytest.mark.parametrize(("keys", "status"), [("yes\n", 0), ("no\n", 78), ("\x04", 78)])
def test_an_unclear_answer_asks_again_only_on_a_terminal(node: ScriptedNode, keys: str, status: int) -> None:
    assert node.call("confirm", "Sure?", answer="y\nyes\n").returncode == 78
    with Terminal(["sh", "update.sh"], node.folder, dict(os.environ)) as terminal:
        terminal.answer("go on: ", "y\n")
        terminal.answer("go on: ", keys)
        assert terminal.finish() == status


@pytest.mark.not_quick
def test_the_next_command_of_the_saved_script_works_in_any_directory(node: ScriptedNode) -> None:
    node.call("format_command", "guests")
    saved = (node.folder / "update.sh").rename(node.root / "root/update.sh")
    with Terminal(["sh", str(saved)], node.folder, dict(os.environ)) as terminal:
        assert terminal.finish() == 0
    assert "".join(terminal.lines) == f"sh {saved} guests"
