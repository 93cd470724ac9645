"""A failing command never leaves dead_cluster.sh without the old database, or makes it report success."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.dead_cluster_support import MEMBERS, SCHEDULED_COPIES, render_script
from helpers.outcome_tables import Outcome, assert_outcomes, failing, failing_for, printing, succeeding
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

COPY = "/var/lib/pvegen/small/copies/2026"
DATABASE = "/var/lib/pve-cluster/config.db"


@pytest.fixture(scope="module")
def script(tmp_path_factory: pytest.TempPathFactory) -> str:
    text = render_script(tmp_path_factory.mktemp("recovery"), MEMBERS, SCHEDULED_COPIES)
    return text.rstrip().rpartition("\n")[0]


@pytest.fixture
def shell(tmp_path: Path, script: str) -> ShellRunner:
    runner = ShellRunner(tmp_path, script)
    runner.mock("uname", "echo pve1")
    runner.mock("systemctl")
    runner.mock("sqlite3", "echo ok")
    for path in (DATABASE, "/etc/corosync/authkey", "/etc/corosync/corosync.conf"):
        runner.write(path, "old\n")
        runner.write(f"{COPY}/{Path(path).name}", "copied\n")
    return runner


def test_a_failed_restore_keeps_the_old_database_and_the_login(shell: ShellRunner) -> None:
    shell.write("/etc/pve/priv/authorized_keys", "key\n")
    setup = "mkdir .ssh; ln -s /etc/pve/priv/authorized_keys .ssh/\n"
    setup += succeeding("refuse_other_copy", "refuse_working_node", "explain_restore")
    unprepared = Outcome(1, "old", "could not be written")
    unreplaced = Outcome(1, "old", "could not be replaced")
    unstarted = Outcome(1, "copied", "did not start")
    table = {
        "": Outcome(0, "copied", "Done."),
        failing("ln"): Outcome(0, "copied", "Done."),
        printing("id", "1000"): Outcome(78, "old", "as root"),
        failing_for("mkdir", "*/pvegen"): Outcome(1, "old"),
        failing_for("mkdir", "*dead_cluster.*"): Outcome(1, "old"),
        failing("cat"): Outcome(1, "old", "could not be saved"),
        failing("cp"): unprepared,
        failing_for("sqlite3", "*DELETE*"): unprepared,
        failing_for("sync", "*.db.new"): unprepared,
        failing("ln") + failing_for("cp", "-p*"): unreplaced,
        failing_for("mv", "*authkey*"): unreplaced,
        failing_for("install", "*authkey"): unreplaced,
        failing_for("install", "*.conf"): unreplaced,
        failing_for("mv", "*.db"): unreplaced,
        failing_for("systemctl", "'start pve-cluster'"): unstarted,
        failing_for("systemctl", "reload*"): unstarted,
        failing_for("systemctl", "'start corosync'"): unstarted,
        f"rm {COPY}/corosync.conf\n" + failing("pvecm"): Outcome(1, "copied", "updatecerts failed"),
    }
    state = f"""trace $(cat {DATABASE}*)
        grep -q -s old {DATABASE} /root/dead_cluster.*/config.db || trace lost_database
        [ -s /root/.ssh/authorized_keys ] || trace lost_keys"""
    assert_outcomes(shell, "main restore 2026", table, setup=setup, afterwards=state)


def test_a_restore_keeps_the_list_of_removed_access(shell: ShellRunner) -> None:
    shell.write("/etc/pve/pvegen-removals.dates", "1767225600 root-keys KEY\n")
    setup = succeeding("refuse_other_copy", "refuse_working_node", "explain_restore")
    table = {
        "": Outcome(0, "KEY copied", "Done."),
        failing_for("cat", "*.dates"): Outcome(1, "old", "could not be saved"),
    }
    state = f"trace $(cut -d ' ' -f 3 {COPY}/../../removals.dates) $(cat {DATABASE})"
    assert_outcomes(shell, "main restore 2026", table, setup=setup, afterwards=state)


def test_a_failed_unpack_is_reported_and_leaves_no_decrypted_copy(shell: ShellRunner) -> None:
    encrypted = "touch 2026\n" + succeeding("decrypt_copy")
    table = {
        "": Outcome(0, "", "is extracted"),
        "mkdir files": Outcome(78, "", "already exists"),
        failing("cd"): Outcome(1),
        failing_for("sqlite3", "*writefile*"): Outcome(1),
        encrypted + failing("tar"): Outcome(78, "", "could not be unpacked"),
        encrypted + failing_for("mkdir", "*opened-copy"): Outcome(1),
    }
    remains = "[ ! -e /run/pvegen/opened-copy ] || trace decrypted_copy"
    assert_outcomes(shell, "main unpack 2026 files", table, afterwards=remains)


def test_quorum_is_forced_only_if_it_is_missing_and_corosync_runs(shell: ShellRunner) -> None:
    setup = printing("get_node_state", "off") + printing("get_votes", "1") + failing("has_quorum") + succeeding("sleep")
    table = {
        f"pvecm() {{ trace pvecm; {succeeding('has_quorum')} }}": Outcome(0, "pvecm", "Next, if needed"),
        "": Outcome(1, "pvecm", "no quorum yet"),
        failing("pvecm"): Outcome(1),
        succeeding("has_quorum"): Outcome(78, "", "changed: this node has quorum"),
        failing("get_votes"): Outcome(78, "", "corosync is not running"),
    }
    assert_outcomes(shell, "main quorum pve2 pve3", table, setup=setup)


def test_a_guest_moves_only_from_the_dead_node_that_has_it(shell: ShellRunner) -> None:
    shell.write("/etc/pve/nodes/pve2/lxc/100.conf")
    table = {
        "dead=pve2": Outcome(0, "mv", "pct start 100"),
        "dead=pve2\n" + failing("mv"): Outcome(1),
        "dead=pve1": Outcome(78, "", "not one of the other nodes"),
        "dead=pve9": Outcome(78, "", "not one of the other nodes"),
        "dead=pve3": Outcome(78, "", "has no guest"),
    }
    setup = printing("get_node_state", "off") + succeeding("has_quorum", "list_unreachable_disks")
    assert_outcomes(shell, 'main guests "$dead" 100', table, setup=setup)


def test_the_diagnosis_names_the_first_thing_to_repair(shell: ShellRunner) -> None:
    cut_off = printing("get_node_state", "quorum")
    table = {
        "": Outcome(1, "", "cannot reach each other"),
        succeeding("has_quorum"): Outcome(0, "", "This node has quorum"),
        "systemctl() { return 3; }\n": Outcome(1, "", "Not running on pve1: corosync pve-cluster"),
        failing_for("sqlite3", "*config.db*"): Outcome(1, "", "Restore a copy"),
        failing("sqlite3"): Outcome(78, "", "A query has failed"),
        cut_off: Outcome(1),
        cut_off + failing_for("sqlite3", "*config.db*"): Outcome(1, "", "To fetch a new one"),
    }
    setup = printing("get_node_state", "on") + failing("has_quorum", "get_votes")
    assert_outcomes(shell, "main", table, setup=setup)
