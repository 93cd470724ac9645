"""examples/company.toml with exclusive tables on real Proxmox VE. Each change takes one `pvegen apply` on a terminal.

The tests run in order on one cluster. company.py lists the differences that the lab forces.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest
from helpers.terminal import CTRL_C, Terminal
from scripts import support
from scripts.nodes import get_root_key

from lab.company import BACKUP_PASSWORD, NODES, Site, start_site

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9"), pytest.mark.xdist_group("company")]

EXCLUSIVE = """
[exclusive]
tables = ["user", "group", "token", "role", "acl", "realm", "backup", "firewall", "account", "ssh.root_keys"]
"""
QUESTION = "Type yes: "


def make_exclusive(text: str) -> str:
    key = get_root_key("desk")[1].strip()
    return support.replace_each(text, ("root_keys = [", f'root_keys = ["{key}", ')) + EXCLUSIVE


def remove_anna(text: str) -> str:
    key = get_root_key("anna", 2048)[1].strip()
    return support.replace_each(
        text,
        ('[[user]]\nname = "anna@corp"\ngroups = ["admins"]\n', ""),
        (f'[[account]]\nname = "anna"\nkeys = ["{key}"]\n', ""),
        (f', "{key}"]', "]"),
    )


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    with start_site(tmp_path_factory.mktemp("site"), make_exclusive) as started:
        yield started


def type_command(site: Site, command: str, description: str | None = None) -> Terminal:
    """Starts `pvegen COMMAND`, after saving the description if one is given."""
    if description is not None:
        (site.workstation.folder / "cluster.toml").write_text(description, "utf-8")
    print("$ pvegen", command)
    return Terminal(site.workstation.words(command), site.workstation.folder, site.workstation.env, timeout=900)


def enter_secrets(terminal: Terminal) -> None:
    terminal.answer("Password or key of storage/pbs: ", f"{BACKUP_PASSWORD}\n")
    terminal.answer(r"Create token/.*\[y/N\] ", "y\n")


def assert_complete(terminal: Terminal) -> None:
    """Asserts that the command ends with a complete cluster, without any further question."""
    assert terminal.finish() == 0
    assert any(line.startswith("Cluster complete: ") for line in terminal.lines[-2:])


def has_time_zone(site: Site, zone: str) -> list[bool]:
    return [zone in node.run("readlink /etc/localtime").stdout for node in site.nodes.node.values()]


def has_api_user(site: Site, name: str) -> list[bool]:
    return [name in node.read("/etc/pve/user.cfg") for node in site.nodes.node.values()]


def test_fresh_nodes_become_the_cluster(site: Site) -> None:
    with type_command(site, "apply") as terminal:
        terminal.answer(QUESTION, "yes\n")
        enter_secrets(terminal)
        assert_complete(terminal)
    (token,) = re.findall(r"(?m)^monitor@pve!prometheus=\S+$", "\n".join(terminal.lines))
    url = f"https://{NODES[2]}:8006/api2/json/nodes/pve3/storage/pbs/status"
    answer = site.run("curl", "-qfsSk", "--noproxy", "*", "-H", f"Authorization: PVEAPIToken={token}", url)
    assert '"active":1' in answer
    assert site.log_in_as_anna("root") == ["root"] * 3 and site.log_in_as_anna("anna") == ["anna"] * 3
    assert has_api_user(site, "anna@corp") == [True] * 3


def test_verify_of_the_healthy_cluster_takes_five_lines(site: Site) -> None:
    with type_command(site, "verify") as terminal:
        assert_complete(terminal)
    assert len(terminal.lines) <= 5


def test_a_new_time_zone_takes_one_screen(site: Site) -> None:
    with type_command(site, "apply", site.nodes.text.replace("Europe/Moscow", "Europe/Lisbon")) as terminal:
        terminal.answer(QUESTION, "yes\n")
        assert_complete(terminal)
    assert len(terminal.lines) <= 25
    assert has_time_zone(site, "Lisbon") == [True] * 3


def test_an_administrator_is_offboarded(site: Site) -> None:
    with type_command(site, "apply", remove_anna(site.nodes.text)) as terminal:
        terminal.answer(QUESTION, "yes\n")
        assert_complete(terminal)
    assert site.log_in_as_anna("root") == site.log_in_as_anna("anna") == [""] * 3
    assert has_api_user(site, "anna@corp") == [False] * 3


def test_the_same_command_finishes_after_ctrl_c(site: Site) -> None:
    text = support.replace_each(
        remove_anna(site.nodes.text),
        ('[[user]]\nname = "ivan@corp"\ngroups = ["operators"]\n', ""),
        ("Europe/Moscow", "Asia/Omsk"),
    )
    with type_command(site, "apply", text) as terminal:
        terminal.answer(QUESTION, "yes\n")
        terminal.answer(r"Applying .*: pve1: exclusive", CTRL_C)
        assert terminal.finish() == 130
    assert has_time_zone(site, "Omsk") == [True, False, False]
    with type_command(site, "apply") as terminal:
        terminal.answer(QUESTION, "yes\n")
        assert_complete(terminal)
    assert has_time_zone(site, "Omsk") == [True] * 3 and has_api_user(site, "ivan@corp") == [False] * 3
