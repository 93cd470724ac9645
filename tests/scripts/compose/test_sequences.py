"""Applies three generated descriptions in turn, and tests the laws that hold for every script.

1. Read-only: check, plan and verify change nothing.
2. Completion: a plan can be applied, also after a kill or a reboot.
3. Honest check: check exits with 0 exactly if apply changes nothing.
4. Honest plan: the plan lists exactly the changes that apply makes.
5. Idempotence: verify passes after apply, and a second apply changes nothing.
6. Revocation: a key or group that has left the description is gone, even if it was there before.
7. No history: the sequence leaves the same settings as its last description alone.
8. Rollback: rollback restores the first settings, and leaves no access that the node did not have.
9. Commands: the command of a file has run for its present content.
"""

from __future__ import annotations

import pytest
from sandbox import Sandbox
from sandbox.harness import Saved

from scripts import support
from scripts.engine.test_undo import SYNC
from scripts.files.test_host_files import install
from scripts.plan_support import PLAN, apply_exactly, apply_plan, make_plan, parse_changes
from scripts.sequences_support import (
    COMMANDED_FILE,
    FIRST_ACCESS,
    FIRST_FILES,
    PRODUCTS,
    finish_boot,
    generate_sequence,
    read_access,
    read_objects,
    read_settings,
)

pytestmark = pytest.mark.sandbox

SYSTEM = "pve-9:iso-lvm"
INTERRUPTIONS = ("none", "kill", "reboot")
GENERATORS = {"/boot/grub/grub.cfg": "run update-grub"}
"""A plan names the command instead of the file that it writes."""
TAKE_BACK = "--take-back"
"""A description may give back the access that the one before it has removed."""
SEEDS = [pytest.param(seed, id=f"seed-{seed:02}") for seed in range(1, 21)]


@pytest.fixture(scope="module")
def first_state() -> Saved:
    """A running node without any records."""
    with Sandbox(SYSTEM, "pve1", files=FIRST_FILES) as box:
        install(box)
        support.apply(box).expect(0)
        box.run(
            f"set -e; rm -r {support.STATE}; systemctl enable daemon; systemctl mask blocked; {FIRST_ACCESS}"
        ).check()
        return box.save()


def read_state(box: Sandbox) -> tuple[dict[str, str], set[str], set[str], str]:
    """Returns the settings, the access, the cluster-wide objects, and the records with the times of the products."""
    records = box.run(f"cat {support.STATE}/*/paths {support.STATE}/*/entries").stdout
    records += box.run(f"grep -r '' {support.STATE}/*/lines; stat -c '%n %y' {' '.join(PRODUCTS)}").stdout
    return read_settings(box), read_access(box), read_objects(box), records


def kill_apply(box: Sandbox, writes: int) -> None:
    box.put("/run/syncs-left", f"{writes}\n")
    box.put("/usr/sbin/sync", SYNC, 0o755)
    apply_plan(box, TAKE_BACK, tap=False)
    box.remove("/usr/sbin/sync")
    support.wait_for_lock_release(box)


def plan_and_apply(box: Sandbox, interruption: str, writes: int) -> None:
    """Applies the installed script by a plan, and asserts the laws 1 to 4."""
    before = read_state(box)
    plan = make_plan(box, TAKE_BACK)
    assert read_state(box) == before, "plan has changed the node"
    if interruption == "none":
        apply_exactly(box, TAKE_BACK)
    else:
        if interruption == "kill":
            kill_apply(box, writes)
        else:
            box.reboot()
            finish_boot(box)
        apply_plan(box, TAKE_BACK).expect(0)
    after = read_state(box)
    is_pending = any(not change.is_conditional for change in parse_changes(plan))
    assert is_pending == (after != before), box.read(PLAN)
    files = {
        path for path in before[0].keys() & after[0].keys() if path[0] == "/" and before[0][path] != after[0][path]
    }
    assert [path for path in files if GENERATORS.get(path, path) not in plan] == [], plan


def assert_converged(box: Sandbox) -> None:
    """Asserts the laws 1, 3 and 5 on a node that has just been applied."""
    before = read_state(box)
    support.check(box).expect(0)
    support.verify(box).expect(0)
    assert support.apply(box).expect(0).changes == 0
    assert read_state(box) == before


@pytest.mark.weekly
@pytest.mark.parametrize("seed", SEEDS)
def test_a_sequence_of_descriptions_obeys_the_laws(first_state: Saved, seed: int) -> None:
    sequence = generate_sequence(seed)
    with Sandbox(SYSTEM, "pve1", saved=first_state) as box:
        finish_boot(box)
        first_settings, first_access = read_settings(box), read_access(box)
        ever_granted: set[str] = set()
        for number, description in enumerate(sequence):
            print(description.text)
            script = support.build(description.text)["pve1"]
            box.put(support.PLACE, script)
            plan_and_apply(box, INTERRUPTIONS[(seed + number) % 3], writes=3 + seed * 7 % 40)
            ever_granted |= description.access
            assert read_access(box) & ever_granted == description.access
            for product in (product for product in PRODUCTS if product in description.text):
                assert box.read(product) == box.read(COMMANDED_FILE)
        if any("[kernel]" in description.text for description in sequence):
            box.reboot()
            finish_boot(box)
        assert_converged(box)
        last_settings, last_access, last_objects, _ = read_state(box)
        support.run(box, "rollback").expect(0)
        assert read_settings(box) == first_settings
        assert read_access(box) <= first_access
    with Sandbox(SYSTEM, "pve1", saved=first_state) as box:
        finish_boot(box)
        box.put(support.PLACE, script)
        support.apply(box).expect(0)
        assert read_settings(box) == last_settings
        assert read_access(box) >= last_access
        assert read_objects(box) == last_objects
