"""A join gives the cluster only the described root keys, the node's own, and that of the running login."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.account_support import make_key
from helpers.membership_support import MEMBER, assert_node_outcomes
from helpers.outcome_tables import Outcome, failing, printing, succeeding
from helpers.shell_runner import ShellRunner

from pvegen.tables.accounts.model import compute_fingerprint

pytestmark = pytest.mark.not_quick

KEYS = {name: f"{' '.join(make_key(name).split()[:2])} {name}" for name in ("own", "anna", "ben", "supplier")}
OWN, ANNA, BEN, SUPPLIER = map(compute_fingerprint, KEYS.values())
LINES = f'# keys\n{KEYS["own"]}\n{KEYS["anna"]}\n{KEYS["ben"]}\nfrom="10.0.0.9" {KEYS["supplier"]}\n'
SETUP = f'mkdir -p "$state_dir"; join_described_keys={ANNA}\n' + printing("print_login", "account root")
UNKNOWN_LOGIN = printing("print_login", "ssh root unknown")


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    runner = ShellRunner(tmp_path)
    runner.write("/root/.ssh/id_rsa.pub", f"{KEYS['own']}\n")
    runner.write("/etc/pve/priv/authorized_keys")
    runner.record("perl")
    return runner


def test_only_the_needed_keys_are_merged_and_the_others_are_stored(shell: ShellRunner) -> None:
    shell.write("/root/.ssh/authorized_keys.pvegen", LINES)
    described, with_login = Outcome(0, "own anna stored ben supplier"), Outcome(0, "own anna ben stored supplier")
    cluster_has = "echo 'restrict {}' >/etc/pve/priv/authorized_keys\n".format
    bens_login = printing("print_login", f"ssh root publickey {BEN}")
    table = {
        "": described,
        bens_login: with_login,
        printing("print_login", f"ssh root relayed {BEN}"): with_login,
        printing("print_login", f"ssh ben publickey {BEN}"): described,
        printing("print_login", "ssh root password"): described,
        UNKNOWN_LOGIN: Outcome(0, "own anna ben supplier"),
        cluster_has(KEYS["anna"]): Outcome(0, "own stored ben supplier"),
        cluster_has(KEYS["ben"]) + bens_login: with_login,
        f"{UNKNOWN_LOGIN}echo 1 root-keys {BEN} >/etc/pve/pvegen-removals.dates": Outcome(
            0, "own anna supplier stored ben", "join.revoked_keys"
        ),
        f"echo 1a2b root-keys {ANNA} >/etc/pve/pvegen-removals": Outcome(
            0, "own stored anna ben supplier", "join.revoked_keys"
        ),
        f"echo 1 bundle {ANNA} >/etc/pve/pvegen-removals.dates": described,
        'mkdir "$state_dir/earlier-root-keys"': Outcome(1),
        failing("read_authorized_keys"): Outcome(1),
    }
    comments = """stored=$state_dir/earlier-root-keys
        [ ! -f /root/.ssh/authorized_keys.org ] || trace $(sed 's/.* //' /root/.ssh/authorized_keys.org)
        [ ! -f "$stored" ] || trace stored $(sed 's/.* //' "$stored")"""
    setup = SETUP + MEMBER + succeeding("pmxcfs_is_up")
    assert_node_outcomes(shell, "offer_earlier_keys", table, setup=setup, afterwards=comments)


def test_a_plan_names_each_undescribed_key(shell: ShellRunner) -> None:
    shell.write("/root/.ssh/authorized_keys", LINES)
    table = {
        "": Outcome(0, "", "join.keys_left_out"),
        UNKNOWN_LOGIN: Outcome(0, "", "join.keys_kept"),
        f"join_described_keys='{ANNA} {BEN} {SUPPLIER}'": Outcome(),
        "mv .ssh/authorized_keys .ssh/authorized_keys.org": Outcome(0, "", "join.keys_left_out"),
        MEMBER: Outcome(),
    }
    assert_node_outcomes(shell, "warn_of_undescribed_keys", table, setup=SETUP)


def test_a_plan_compares_the_keys_that_an_unknown_login_keeps(shell: ShellRunner) -> None:
    shell.write("/root/.ssh/authorized_keys", LINES)
    table = {"": Outcome(), UNKNOWN_LOGIN: Outcome(0, "", f"+root-key/{BEN} (ben)\n+root-key/{SUPPLIER} (supplier)")}
    assert_node_outcomes(shell, "describe_finish_join", table, setup=SETUP)
