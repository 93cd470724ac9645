"""People and rights: a second run never finds a difference, in whatever order and spelling PVE writes them."""

from __future__ import annotations

import random
from pathlib import Path
from typing import Any

import pve_values
from helpers.properties import WAY
from pve import sections
from pve.usercfg import Users
from storages_support import HEAD

TEXTS = [
    "Администраторы",
    "a,b; c",
    "100% : yes",
    "quotes \" and ' and $HOME `id`",
    "back\\slash",
    "日本 ✓",
    "x=y=z",
    "* [a] ?",
    "%D0",
]
ROLES = ["Administrator", "PVEAuditor", "PVEVMAdmin", "Own-1", "Own-2"]


def toml(text: str) -> str:
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'


def some(chance: random.Random, names: list[str], least: int = 0) -> str:
    return str(chance.sample(names, chance.randint(least, len(names)))).replace("'", '"')


def described(chance: random.Random) -> str:
    """A description of people with whatever may stand in their tables."""
    groups, users = ["g1", "g2", "g-3"], ["ivan@corp", "anna@pve", "x.y+z@pam"]
    text = (
        HEAD.format(target="pve-9")
        + '[[realm]]\nname = "corp"\ntype = "ad"\ndomain = "example.org"\nserver1 = "10.0.0.5"\n'
    )
    text += f"comment = {toml(chance.choice(TEXTS))}\n"
    for name in ("Own-1", "Own-2"):
        text += f'[[role]]\nname = "{name}"\nprivileges = {some(chance, ["VM.Audit", "Sys.Audit", "VM.Clone"], 1)}\n'
    for name in groups:
        text += f'[[group]]\nname = "{name}"\ncomment = {toml(chance.choice(TEXTS))}\n'
    for name in users:
        text += f'[[user]]\nname = "{name}"\nfirstname = {toml(chance.choice(TEXTS))}\ncomment = {toml(chance.choice(TEXTS))}\n'
        text += f"groups = {some(chance, groups)}\nenable = {chance.choice(['true', 'false'])}\n"
    for path in ("/", "/vms/100", "/pool/web"):
        text += f'[[acl]]\npath = "{path}"\ngroups = {some(chance, groups, 1)}\nusers = {some(chance, users)}\n'
        roles = chance.sample(ROLES, chance.randint(2, len(ROLES)))
        text += f"roles = {some(chance, roles[1:], 1)}\npropagate = {chance.choice(['true', 'false'])}\n"
        # The same people have another role there, and not in the same way.
        text += (
            f'[[acl]]\npath = "{path}"\ngroups = {some(chance, groups, 1)}\nroles = ["{roles[0]}"]\npropagate = false\n'
        )
    return text


def written(step: dict[str, Any]) -> str:
    """user.cfg as PVE's commands leave it, in an order of their own, among what is not described."""
    users = Users("user:old@pve:1:0::::::\n\ngroup:old:old@pve::\n\nacl:1:/:old@pve:Administrator:\n")

    def values(one: dict[str, Any]) -> dict[str, str]:
        return pve_values.words(one["has"])

    for role in step["roles"]:
        users.roles[role["name"]] = values(role)["privs"]
    for group in step["groups"]:
        users.groups[group["name"]] = {"users": ""} | values(group)
    for user in step["users"]:
        found = values(user)
        for group in filter(None, found.pop("groups", "").split(",")):
            users.groups[group]["users"] += f",{user['name']}"
        users.users[user["name"]] = found
    for right in step["rights"]:
        for role in right["roles"]:
            who = ("@" if right["of"] == "groups" else "") + right["who"]
            users.rights[right["path"], who, role.removesuffix("=0")] = str(int(not role.endswith("=0")))
    return str(Users(str(users)))


def test_a_second_run_never_finds_a_difference(tmp_path: Path) -> None:
    chance = random.Random("people")
    lines: list[str] = []
    cases, shell = [], ""
    for number in range(50 if WAY else 10):
        text = described(chance)
        step = pve_values.steps(text)["access"]
        shell = shell or pve_values.functions(text)
        folder = tmp_path / str(number)
        folder.mkdir()
        (folder / "user.cfg").write_text(written(step), "utf-8")
        realms = {"pam": {"": "pam"}, "corp": {"": "ad"} | pve_values.words(step["realms"][0]["has"])}
        (folder / "domains.cfg").write_text(sections.written(realms, "domains", chance), "utf-8")
        for table in ("realm", "role", "group", "user"):
            cases += [(folder, f"{table}/{one['name']}", one["has"]) for one in step[f"{table}s"]]
        lines.append(pve_values.look_at(folder))
        for right in step["rights"]:
            who = ("@" if right["of"] == "groups" else "") + right["who"]
            lines.append(f"rights_path={right['path']} rights_key={who}")
            lines += [
                f"rights_role={role}; has_assigned_role || echo $rights_path {who} $rights_role"
                for role in right["stated"]
            ]
            roles = " ".join(sorted(role.partition("=")[0] for role in right["stated"]))
            lines.append(
                f'[ "$(list_assigned_roles | sort | xargs)" = "{roles}" ] || echo $rights_path {who} has others'
            )
    assert pve_values.differences(shell, cases) == []
    assert pve_values.said(shell, lines) == []


def test_rights_that_differ_are_found(tmp_path: Path) -> None:
    """So that the comparison above cannot be content with anything."""
    shell = pve_values.functions(described(random.Random(1)))
    (tmp_path / "user.cfg").write_text(
        "acl:1:/:@g1,ivan@corp:PVEAuditor,PVEVMAdmin:\nacl:0:/:@g2:PVEAuditor:\n", "utf-8"
    )
    look = "rights_path=/ rights_key=@{}; for rights_role in PVEAuditor PVEAuditor=1 Own; do has_assigned_role || echo $rights_role; done; list_assigned_roles"
    lines = [pve_values.look_at(tmp_path), *(look.format(group) for group in ("g1", "g2", "g3"))]
    lacks, more = ["PVEAuditor=1", "Own"], ["PVEAuditor", "PVEVMAdmin"]
    assert pve_values.said(shell, lines) == ["Own", *more, *lacks, "PVEAuditor", "PVEAuditor", *lacks]


def test_a_percent_sign_is_one_whoever_wrote_it(tmp_path: Path) -> None:
    """Before PVE 8.3 it stands in the files as it is."""
    shell = pve_values.functions(described(random.Random(1)))
    users = "group:g1::{}:\nuser:a@pve:1:0:5%:::%D0%90 100%::\n"
    told = []
    for number, text in enumerate(("50% %D0%BD %:", "50%25 %D0%BD %25:")):
        folder = tmp_path / str(number)
        folder.mkdir()
        (folder / "user.cfg").write_text(users.format(text.rstrip(":")), "utf-8")
        (folder / "domains.cfg").write_text("ad: corp\n\tcomment 1%\n\tfilter (x=%)\n", "utf-8")
        told.append(
            pve_values.said(
                shell, [pve_values.look_at(folder), "cluster_values user; cluster_values group; cluster_values realm"]
            )
        )
    assert told[0] == told[1]
    assert {"group/g1 comment 50%25 %D0%BD %25", "user/a@pve firstname 5%25", "realm/corp filter (x=%)"} <= set(told[0])
