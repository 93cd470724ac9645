"""`pvegen import --exclusive` describes or excepts every object, so that a plan removes nothing."""

from __future__ import annotations

import tomllib
from pathlib import Path
from typing import Any

import pytest
from helpers.import_facts_support import extend_facts

from pvegen.commands.import_ import import_description

pytestmark = pytest.mark.not_quick


def import_facts(folder: Path, *lines: str, exclusive: bool = True) -> dict[str, Any]:
    (folder / "facts").write_text(extend_facts(*lines), "utf-8")
    output = folder / "cluster.toml"
    assert import_description([folder / "facts"], (), output, targets=None, exclusive=exclusive) == 0
    return tomllib.loads(output.read_text("utf-8"))


def test_table_is_only_offered_by_default(tmp_path: Path) -> None:
    assert "exclusive" not in import_facts(tmp_path, exclusive=False)
    assert "--exclusive" in (tmp_path / "cluster.toml").read_text("utf-8")


def test_recorded_access_that_cannot_be_described_is_excepted_without_exclusive_tables(tmp_path: Path) -> None:
    users = [f"account user:{name}:1:0::::" for name in ("anna@pve", "eva@gone", "ben@gone")]
    recorded = [f"described-access user/{name}" for name in ("anna@pve", "eva@gone", "removed@pve")]
    found = import_facts(tmp_path, *users, *recorded, exclusive=False)
    assert found["exclusive"] == {"except": ["user/eva@gone"], "imported": ["user/anna@pve"]}


def test_recorded_objects_of_other_kinds_are_excepted_too(tmp_path: Path) -> None:
    names = ("storage/plugin", "storage/gone", "firewall/rule/IN_ACCEPT_-p_tcp")
    lines = ["storage unknown: plugin", *(f"described-access {name}" for name in names)]
    assert import_facts(tmp_path, *lines, exclusive=False)["exclusive"] == {"except": [names[2], names[0]]}


def test_a_recorded_membership_that_the_import_lacks_is_excepted(tmp_path: Path) -> None:
    lines = ["account group:ops:anna@pve,eva@gone::"]
    for name in ("anna@pve", "eva@gone"):
        lines += [f"account user:{name}:1:0::::", f"described-access user/{name}/group/ops"]
    found = import_facts(tmp_path, *lines, exclusive=False)
    imported = ["user/anna@pve", "user/anna@pve/group/ops"]
    assert found["exclusive"] == {"except": ["member/ops:eva@gone"], "imported": imported}


def test_described_and_built_in_objects_need_no_exception(tmp_path: Path) -> None:
    found = import_facts(
        tmp_path,
        "account user:root@pam:1:0::::",
        "account user:anna@pve:1:0::::",
        "account token:anna@pve!ci:0:0::",
        "account group:ops:anna@pve::",
        "account acl:1:/:@ops,anna@pve!ci:PVEAdmin,PVEAuditor:",
        "realm pam: pam",
        "object notifications.cfg matcher: default-matcher",
    )
    assert found["exclusive"].keys() == {"tables", "imported"}
    assert found["exclusive"]["tables"] == ["user", "group", "token", "role", "acl", "backup"]


def test_objects_that_cannot_be_described_are_excepted(tmp_path: Path) -> None:
    found = import_facts(
        tmp_path,
        "account user:eva@gone:1:0::::",
        "account role:Future:VM.Teleport:",
        "account group:ops:::",
        "account acl:1:/vms:@ops:Future,PVEAuditor:",
        "account acl:1:/:@deleted:PVEAuditor:",
        "job vzdump: odd",
        "job schedule whenever",
        "cron 0 21 * * * root vzdump --all 1 --storage local",
        "storage future: tape",
    )
    assert found["exclusive"]["except"] == [
        "acl//vms:@ops:Future", "acl//vms:@ops:PVEAuditor", "group/deleted", "job/odd", "job/vzdump.cron:*",
        "role/Future", "storage/tape", "user/eva@gone",
    ]  # fmt: skip


def test_directory_users_keep_their_local_groups_and_unsynced_ones_are_described(tmp_path: Path) -> None:
    realm = ["domain example.org", "server1 10.0.0.9"]
    found = import_facts(
        tmp_path,
        *(f"realm {line}" for line in ("ad: corp", *realm, "sync-defaults-options scope=both", "ad: lab", *realm)),
        "realm sync_attributes email=mail",
        *(f"account user:{name}:1:0::::" for name in ("eva@corp", "ivan@corp", "olga@lab")),
        "account group:staff-corp:eva@corp,ivan@corp::",
        "account group:ops:eva@corp::",
    )
    assert found["user"] == [{"name": "eva@corp", "groups": ["ops"]}, {"name": "olga@lab"}]
    assert "except" not in found["exclusive"]


def test_exception_is_the_exact_name_or_has_a_warning(tmp_path: Path) -> None:
    found = import_facts(tmp_path, "account user:иван@pve:1:0::::", "account user:a*@pve:1:0::::")
    assert found["exclusive"]["except"] == ["user/%D0%B8%D0%B2%D0%B0%D0%BD@pve", "user/a*@pve"]
    warnings = [line for line in (tmp_path / "cluster.toml").read_text("utf-8").splitlines() if "Warning" in line]
    assert len(warnings) == 1 and "user/a*@pve" in warnings[0]
