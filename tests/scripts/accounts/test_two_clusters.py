"""examples/fleet on nodes: a person who leaves the shared file leaves both clusters."""

from __future__ import annotations

import re
import tomllib
from pathlib import Path

import pytest
from helpers import workstation
from helpers.two_clusters_support import copy_two_clusters, offboard_boris
from sandbox import Sandbox

from scripts import support
from scripts.login_support import is_key_accepted
from scripts.plan_support import PlannedChange, apply_exactly, make_plan, parse_changes

pytestmark = [pytest.mark.sandbox, pytest.mark.weekly]

STEPS = ("accounts", "access", "exclusive")
PEOPLE = ("anna", "boris")


def install_script(box: Sandbox, description: Path) -> None:
    """Builds the description, and copies the node's script to it."""
    built = workstation.run_pvegen("build", "--no-lint", description.name, cwd=description.parent)
    assert built.returncode == 0, built
    box.put(support.PLACE, (description.parent / "dist" / description.stem / f"{box.hostname}.sh").read_text())


def apply_people(box: Sandbox, *, has_deleted_user: bool = False) -> list[PlannedChange]:
    """Plans and applies the users and the accounts. Returns the planned changes."""
    changes = []
    for step in STEPS:
        changes += parse_changes(make_plan(box, "--only", step))
        # A deleted user keeps its access until the step "exclusive".
        leaves_access = has_deleted_user and step == "access"
        apply_exactly(box, "--only", step, status=2 if leaves_access else 0)
    return changes


def use_real_keys(box: Sandbox, people: Path) -> None:
    """Creates a key pair for each person, and writes the public keys into the shared file."""
    text = people.read_text()
    for name in PEOPLE:
        box.run(f"ssh-keygen -q -t ed25519 -N '' -C {name} -f /root/{name}").check()
        text, count = re.subn(rf"ssh-ed25519 \S+ {name}@laptop", box.read(f"/root/{name}.pub").strip(), text)
        assert count == 1
    people.write_text(text)


def list_people(box: Sandbox) -> set[str]:
    """Returns those of the example's users that exist, and its accounts whose key sshd accepts."""
    users = box.read("/etc/pve/user.cfg")
    accounts = {name for name in PEOPLE if is_key_accepted(box, f"/root/{name}", name, "127.0.0.1")}
    return {f"{name}@pve" for name in PEOPLE if f"{name}@pve" in users} | accounts


@pytest.mark.parametrize("cluster", ["staging", "production"])
def test_deleting_a_person_from_the_shared_file_changes_the_plan(cluster: str, tmp_path: Path) -> None:
    folder = copy_two_clusters(tmp_path)
    description = folder / f"{cluster}.toml"
    first, *others = tomllib.loads(description.read_text())["node"]
    absent = [node["address"].partition("/")[0] for node in others]
    with Sandbox("pve-9:iso", first["name"], {"eth0": [first["address"]]}, gateway=None, absent=absent) as box:
        box.run("echo 'sudo 1.9.16' >>/var/lib/standin/packages").check()
        use_real_keys(box, folder / "common" / "people.toml")
        install_script(box, description)
        apply_people(box)
        assert list_people(box) == {"anna@pve", "anna", "boris@pve", "boris"}

        offboard_boris(folder)
        install_script(box, description)
        planned = apply_people(box, has_deleted_user=True)
        assert {change.step for change in planned} == {"accounts", "exclusive"}
        assert all("boris" in change.title for change in planned)
        assert list_people(box) == {"anna@pve", "anna"}
