"""Applies each recipe for custom steps in docs/files.md on a node."""

from __future__ import annotations

import pytest
from helpers.manual import read_section

from .runner import Host, PageRunner, PageWorkstation

OTHER_RECIPES = """
[[step]]
name = "hardware"
script = "hardware.sh"
"""
# The sandbox has neither vim nor ksmtuned, and its package database lacks dpkg.
INSTALL_PROGRAMS = """set -e
echo 'dpkg 1.22.21' >>/var/lib/standin/packages
cp /usr/bin/true /usr/bin/vim.tiny
update-alternatives --install /usr/bin/editor editor /usr/bin/vim.tiny 15
update-alternatives --install /usr/bin/editor editor /usr/bin/cat 900
printf 'KSM_SLEEP_MSEC=100\\n# KSM_NPAGES_MAX=1250\\n' >/etc/ksmtuned.conf
"""


def run(host: Host, command: str, status: int = 0) -> str:
    """Returns the output of a command, which must exit with STATUS."""
    found, output = host.run(command)
    assert found == status, output
    return output


@pytest.mark.sandbox
@pytest.mark.needs("ssh-keygen")
def test_recipes_do_what_the_page_says(page_workstation: PageWorkstation, nodes: dict[str, Host]) -> None:
    PageRunner(page_workstation, nodes.__getitem__).page(read_section("files", "Write your own steps"))
    node = nodes["pve1"]
    description = page_workstation.get("cluster.toml").decode()
    page_workstation.put("cluster.toml", (description + OTHER_RECIPES).encode())
    run(page_workstation, "pvegen check --strict && pvegen build")
    node.put("pve1.sh", page_workstation.get("dist/alone/pve1.sh"))

    assert "Install vim-tiny first." in run(node, "sh pve1.sh apply", 78)
    run(node, INSTALL_PROGRAMS)
    assert page_workstation.nodes is not None
    box = page_workstation.nodes.node["pve1"]
    box.set_unit("ksmtuned", WantedBy="multi-user.target")

    run(node, "sh pve1.sh plan plan", 2)
    assert "\nrun systemctl restart ksmtuned\n" in node.get("/root/plan").decode()
    run(node, "sh pve1.sh apply --plan plan && sh pve1.sh check && sh pve1.sh verify")
    cpus = int(run(node, "nproc"))
    lines = {
        "/etc/profile.d/make.sh": f"export MAKEFLAGS=-j{cpus}",
        "/etc/motd": f"This node has {cpus} CPUs.",
        "/etc/ksmtuned.conf": f"KSM_NPAGES_MAX={cpus * 100}",
    }
    for path, line in lines.items():
        run(node, f"grep -x -F '{line}' {path}")

    box.forget_calls()
    run(node, "sh pve1.sh rollback")
    assert ["systemctl", "reload-or-try-restart", "ksmtuned"] in box.calls()
    for path, line in lines.items():
        run(node, f"! grep -s -x -F '{line}' {path}")
    assert run(node, "readlink /etc/alternatives/editor").strip() == "/usr/bin/vim.tiny"
