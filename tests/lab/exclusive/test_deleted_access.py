"""An administrator who is deleted from the description is named until a plan or a person has removed the user."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers.account_support import format_table
from helpers.messages import has_command_message

from lab import states
from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.offboarding import Administrator

pytestmark = pytest.mark.lab

HEAD, FIRST, SECOND, THIRD = description(PVE, 3).split("[[node]]")
SWAPPED = "[[node]]".join([HEAD, SECOND, FIRST, THIRD])


def describe_administrator(name: str) -> str:
    user = format_table("[[user]]", name=name, needs_password=False)
    return user + format_table("[[acl]]", path="/", users=[name], roles=["Administrator"])


def test_a_deleted_administrator_is_named_until_it_is_removed(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(description(PVE, 3), states.formed_by_pvecm)
    nodes.until_whole(limit=300)
    administrator = Administrator(nodes, tmp_path)

    def run(status: int, text: str, *arguments: str) -> str:
        # These scripts have no host code, which the record must not need.
        (tmp_path / "cluster.toml").write_text(text, "utf-8")
        return administrator.run(status, *arguments, "--no-lint").stdout

    def list_named_users(output: str) -> list[str]:
        return re.findall(r"user/(\w+@pve)", output.splitlines()[-1])

    administrators = describe_administrator("bob@pve") + describe_administrator("eve@pve")
    run(0, description(PVE, 3) + administrators, "apply", "--yes")

    # The users are named by each apply, also after another node has become the first.
    for text in (description(PVE, 3), description(PVE, 3), SWAPPED):
        output = run(4, text, "apply", "--yes")
        assert list_named_users(output) == ["bob@pve", "eve@pve"]
        assert not has_command_message(output, "receipts", "complete")
    verified = nodes["pve2"].run("sh /var/lib/pvegen/mypve/newest.sh verify", timeout=900)
    assert verified.status == 1 and "user/bob@pve" in verified.stdout

    nodes["pve3"].run("pveum userdel bob@pve").check()
    assert list_named_users(run(4, SWAPPED, "apply", "--yes")) == ["eve@pve"]

    output = run(0, SWAPPED, "apply", "--yes", "--allow-removals")
    assert output.splitlines()[-1].startswith("Cluster complete") and "@pve" not in nodes["pve1"].read(
        "/etc/pve/user.cfg"
    )

    # Users that somebody creates again are not the described ones.
    nodes["pve1"].run("pveum user add bob@pve && pveum user add eve@pve").check()
    assert "@pve" not in run(0, SWAPPED, "apply", "--yes")
