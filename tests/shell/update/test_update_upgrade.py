"""update.sh during a major upgrade: roles with VM.Monitor, the upgrade marker, and scripts of another cluster."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.update_support import LOCK, ScriptedNode

MARKER = "etc/pve/pvegen-upgrade"
ROLE_FAILURE = (
    "FAIL: 1 custom role(s) use the to-be-dropped 'VM.Monitor' privilege and need to be adapted after the upgrade"
)


@pytest.mark.parametrize(
    ("described", "failures", "status"),
    [
        ("Ops Monitoring", [ROLE_FAILURE], 0),
        ("Ops Monitoring2", [ROLE_FAILURE], 78),
        ("Monitoring", [ROLE_FAILURE, "FAIL: systemd-boot is installed"], 78),
    ],
)
def test_only_a_described_role_may_keep_vm_monitor_until_after_the_upgrade(
    node: ScriptedNode, described: str, failures: list[str], status: int
) -> None:
    report = node.write("report", "\n".join([*failures, f"FAILURES: {len(failures)}", ""]))
    node.mock("pve8to9", f"cat {report}")
    roles = [
        {"roleid": "PVEVMAdmin", "special": 1, "privs": "VM.Audit,VM.Monitor"},
        {"roleid": "Monitoring", "special": 0, "privs": "VM.Monitor,VM.Audit"},
        {"roleid": "Auditing", "special": 0, "privs": "VM.Audit"},
    ]
    node.set_api("/access/roles", roles)
    done = node.run(f"described_roles='{described}'; check_upgrade")
    assert done.returncode == status and "Role Monitoring " in done.stdout
    assert "PVEVMAdmin" not in done.stdout and "Auditing" not in done.stdout


LOADER_FAILURE = "FAIL: systemd-boot meta-package installed. This will cause problems on upgrades of other packages."


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("notes", "failure", "status"),
    [("changed release", LOADER_FAILURE, 78), ("changed release", ROLE_FAILURE, 0), ("", LOADER_FAILURE, 0)],
)
def test_the_checker_runs_again_before_the_reboot_of_an_upgrade(
    node: ScriptedNode, notes: str, failure: str, status: int
) -> None:
    node.set_version("9.0.3")
    node.write(LOCK, f"format 2\nevacuated\n{notes}\n")
    node.mock("pve8to9", f"echo \"{failure}\"; echo 'FAILURES: 1'")
    done = node.call("run_reboot")
    assert (done.returncode, bool(node.list_calls("^systemctl reboot"))) == (status, status == 0)
    assert ("install systemd-boot-efi systemd-boot-tools systemd-boot-\n" in done.stdout) == (status == 78)


@pytest.mark.not_quick
def test_only_ceph_repositories_get_the_next_ceph_release(node: ScriptedNode) -> None:
    lines = (
        "deb http://ceph-mirror/debian/ceph-{} {suite} no-subscription\ndeb http://ceph-mirror/debian {suite} main\n"
    )
    node.write("etc/apt/sources.list", lines.format("reef", suite="bookworm"))
    node.write("etc/apt/sources.list.d/vendor.list", "deb http://vendor/ceph-tools/debian stable main\n")
    assert node.run('mkdir "$staged_sources"; stage_sources').stderr == ""
    assert (node.root / "etc/apt/trixie/sources.list").read_text() == lines.format("squid", suite="trixie")
    assert (node.root / "etc/apt/trixie/vendor.list").read_text() == "deb http://vendor/ceph-tools/debian stable main\n"


@pytest.mark.not_quick
def test_objects_of_the_new_description_are_no_warning_before_the_upgrade(node: ScriptedNode) -> None:
    failures = "access: role/Ops differs\taccess: thing.differs|command=x\nha: groups\tha: ha.groups\ntime: stopped\n"
    warnings = node.call("list_failure_warnings", failures).stdout
    assert [line.split(": ")[2] for line in warnings.splitlines()] == ["time"]
    node.set_version("9.0.3")
    assert len(node.call("list_failure_warnings", failures).stdout.splitlines()) == 3


@pytest.mark.not_quick
def test_guests_marks_an_upgrade_but_not_an_update(node: ScriptedNode) -> None:
    node.set_updates("Inst proxmox-kernel-6.8 [6.8.12-8] (6.8.12-9 stable [all])")
    assert node.call("main", "guests").returncode == 0 and not (node.root / MARKER).exists()
    node.write("etc/apt/trixie/begun.save")
    node.add_guest(100)
    assert node.call("main", "guests", "off", answer="yes\n").returncode == 0 and (node.root / MARKER).exists()


@pytest.mark.not_quick
@pytest.mark.parametrize(("own", "others", "stays"), [("9", "8", True), ("9", "9", False), ("8", "8", False)])
def test_back_keeps_the_marker_while_the_releases_differ(
    node: ScriptedNode, own: str, others: str, stays: bool
) -> None:
    node.write(LOCK, "format 2\nevacuated\nchanged release\n")
    node.write(MARKER)
    done = node.run(f"on_node() {{ [ $1 = pve1 ] && echo {own} || echo {others}; }}; run_back")
    assert done.returncode == 0 and (node.root / MARKER).exists() == stays


def test_the_script_tells_another_node_its_major_version(node: ScriptedNode) -> None:
    assert node.call("main", "major").stdout == "8\n"


@pytest.mark.parametrize(
    ("applied", "own", "following", "selected"),
    [
        ("alt-p10 A", "alt-p10 A", "alt-p10 draft", "pve1.sh"),
        ("alt-p10 A", "alt-p10 older", "alt-p10 draft", "newest.sh"),
        ("alt-p10 A", None, "alt-p10 draft", "newest.sh"),
        ("alt-p9 A", "alt-p9 A", "alt-p10 upgrade", "pve1.next.sh"),
        ("alt-p9 A", "alt-p10 copied manually", "alt-p9 left over", "pve1.sh"),
        ("alt-p10 A", "alt-p10 copied manually", None, "pve1.sh"),
        (None, None, "alt-p10 draft", "pve1.next.sh"),
    ],
)
def test_only_an_upgrade_prefers_a_script_that_was_never_applied(
    node: ScriptedNode, applied: str | None, own: str | None, following: str | None, selected: str
) -> None:
    paths = (node.root / "var/lib/pvegen/small/newest.sh", node.folder / "pve1.sh", node.folder / "pve1.next.sh")
    for path, script in zip(paths, (applied, own, following), strict=True):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.unlink(missing_ok=True)
        if script:
            target, _, comment = script.partition(" ")
            path.write_text(f"# {comment}\ntarget='{target}'\n")
    done = node.run('report_san_devices() { say "${node_script##*/}"; }; main paths')
    assert done.stdout == f"{selected}\n"


@pytest.mark.not_quick
def test_the_script_of_an_upgrade_replaces_the_own_one_once_it_is_applied(node: ScriptedNode) -> None:
    node.set_version("9.0.3")
    node.write(LOCK, "format 2\nchanged release\n")
    own = node.folder / "pve1.sh"
    own.write_text("# old\n")
    (node.folder / "pve1.next.sh").write_text("# new\n")
    assert node.call("renew_node_setup").returncode == 0 and own.read_text() == "# old\n"
    node.write("var/lib/pvegen/small/newest.sh", "# new\n")
    assert node.call("renew_node_setup").returncode == 0 and own.read_text() == "# new\n"


@pytest.mark.not_quick
def test_back_hands_drift_detection_over_to_the_new_script(node: ScriptedNode) -> None:
    node.set_version("9.0.3")
    node.write(LOCK, "format 2\nchanged release\n")
    (node.folder / "pve1.sh").write_text("step_watch() { :; }\n")
    assert node.call("renew_node_setup").stdout == "", "the administrator has turned it off"
    node.write("var/lib/pvegen/small/watch/look")
    assert "apply --only watch" in node.call("renew_node_setup").stdout


@pytest.mark.not_quick
def test_back_goes_on_after_a_step_that_leaves_a_task(node: ScriptedNode) -> None:
    node.set_version("9.0.3")
    node.write(LOCK, "format 2\nchanged release\n")
    node.write("var/lib/pvegen/small/watch/look")
    (node.folder / "pve1.sh").write_text('step_packages() { :; }\nstep_watch() { :; }\n[ "$1" = verify ] || exit 2\n')
    done = node.call("main", "back")
    assert done.returncode == 0 and "apply --only packages" in done.stdout and "apply --only watch" in done.stdout


@pytest.mark.parametrize("action", ["", "guests", "packages", "back"])
def test_the_script_of_another_cluster_is_refused(node: ScriptedNode, action: str) -> None:
    node.write("etc/corosync/corosync.conf", "totem {\n  cluster_name: smaller\n}\n")
    done = node.call("main", *action.split())
    assert done.returncode == 78 and "smaller" in done.stderr and node.list_calls("^(apt-get|qm|ssh)") == []


def test_a_node_that_has_not_joined_is_named(node: ScriptedNode) -> None:
    (node.root / "etc/corosync/corosync.conf").unlink()
    done = node.call("main")
    assert done.returncode == 78 and "pve1 is not a member" in done.stderr and "pvegen apply" in done.stderr


@pytest.mark.not_quick
def test_the_script_of_another_standalone_node_is_refused(tmp_path: Path) -> None:
    node = ScriptedNode(tmp_path, nodes=("pve1",))
    (node.root / "etc/corosync/corosync.conf").unlink()
    assert node.call("require_own_cluster").returncode == 0
    assert node.run("here=pve2; require_own_cluster").returncode == 78
    (node.folder / "pve1.sh").write_text("cluster='other'\n")
    assert node.call("require_own_cluster").returncode == 78


def test_a_missing_node_script_is_reported(node: ScriptedNode) -> None:
    done = node.call("list_verify_failures")
    assert done.stdout == "" and "pve1.sh is missing" in done.stderr


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("third", "lock", "stays"), [("echo 9", "", False), ("echo 8", "", True), (":", "", True), ("echo 9", "pve2", True)]
)
def test_a_marker_is_removed_once_all_nodes_answer_with_one_release(
    node: ScriptedNode, third: str, lock: str, stays: bool
) -> None:
    node.write(MARKER)
    if lock:
        node.write(f"etc/pve/pvegen-update/{lock}")
    node.run(f"on_node() {{ if [ $1 = pve3 ]; then {third}; else echo 9; fi; }}; survey_nodes() {{ next=''; }}; main")
    assert (node.root / MARKER).exists() == stays


def test_a_later_node_does_not_renew_the_marker(node: ScriptedNode) -> None:
    marker = node.write(MARKER, "first")
    assert node.call("mark_upgrade").returncode == 0 and marker.read_text() == "first"


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("step", "key", "status"),
    [
        ("resolver", "net.nameserver_responds|server=10.0.0.53", 0),
        ("manager", "peers.clock", 0),
        ("ha", "ha.error|sid=vm:100", 0),
        ("requirements", "upgrade.overdue", 0),
        ("network", "net.carrier|nic=eth0", 1),
    ],
)
def test_back_does_not_wait_for_checks_that_depend_on_it(node: ScriptedNode, step: str, key: str, status: int) -> None:
    node.set_version("9.0.3")
    node.write(LOCK, "format 2\n")
    report = node.write("report", f"# Subtest: {step}\n    # id: {key}\n    not ok 1 - host: it fails\n")
    (node.folder / "pve1.sh").write_text(f"cat {report}; exit 1\n")
    assert node.call("require_no_new_failures").returncode == status
