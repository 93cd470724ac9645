"""Runs ShellCheck on complete node scripts, where a missing chapter can leave a variable unused or unassigned."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Iterable
from pathlib import Path

import pytest
from helpers import workstation
from helpers.account_support import ALL_KEY_OPTIONS, format_table, make_key
from scripts.acme_support import ACCOUNT, BY_DNS, BY_HTTP, EXAMPLE_CA, PLUGIN
from scripts.disks_support import format_dataset_table, format_pool_table

from pvegen.output.parts import SHELLCHECK_SETTINGS
from pvegen.shell import lint
from pvegen.shell.rendered_script import RenderedScript

pytestmark = pytest.mark.slow

EMPTY_LIST_CHECKS = SHELLCHECK_SETTINGS.decode().partition("\ndisable=")[2].strip()
"""The checks that a built folder's .shellcheckrc disables: they object to a call whose described list is empty."""

# pve1 creates the cluster, pve2 joins and admits pve3, pve3 only joins.
CHAIN = 'joins = "pve2"\n'
BY_API = ('domain = "example.org"', 'domain = "example.org"\njoin = "api"')
DISKS = (
    'zfs_arc_max = "8GiB"\n'
    + format_pool_table("zfs", "tank", "ab", raidlevel="mirror", special="ef", spare="g")
    + format_pool_table("lvmthin", "fast", "c")
    + format_pool_table("directory", "files", "d")
    + format_dataset_table("tank/a/b", atime=False)
)
CEPH = (
    '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1"]\nmetadata_servers = ["pve1"]\n[[ceph.pool]]\nname = "fast"\n'
    'size = 3\n[[ceph.fs]]\nname = "files"\n[[storage]]\nid = "files"\ntype = "cephfs"\n'
    '[[ceph.pool]]\nname = "cold"\nerasure_coding = { k = 2, m = 2 }\n[ceph.config.osd]\nosd_max_scrubs = 1\n'
)
ROLES = {
    "ceph-pve-9": workstation.describe_small_cluster(target="pve-9", nodes=["pve1"]) + CEPH,
    "acme-pve-9": workstation.describe_small_cluster(target="pve-9", nodes=["pve1"])
    + BY_HTTP
    + BY_DNS
    + ACCOUNT
    + EXAMPLE_CA
    + PLUGIN,
    "disks-pve-9": workstation.describe_small_cluster(target="pve-9", nodes=["pve1"]) + DISKS,
    "exclusive-pve-9": workstation.describe_small_cluster(target="pve-9", nodes=["pve1"])
    + '[exclusive]\ntables = ["user", "account", "ssh.root_keys"]\n',
    "files-pve-9": workstation.describe_small_cluster(target="pve-9", nodes=["pve1"])
    + "".join(f'[[file]]\npath = "/etc/{name}.d/a"\ncontent = ""\n' for name in ("ssh/sshd_config", "sudoers"))
    + '[[file]]\npath = "/etc/relay"\nsecret = true\nrun = ["postmap", "$a"]\nvalidate = ["test", "-s", "%s"]\n'
    + '[[file]]\npath = "/etc/aliases"\nlines.root = "root: a"\n[[file]]\npath = "/etc/apt/a"\nlink = "b"\n',
    "host-pve-9": workstation.WITHOUT_NIC
    + format_table("[[linux_group]]", name="ops")
    + format_table("[[account]]", name="anna", keys=[f"{ALL_KEY_OPTIONS} {make_key('anna')}"]),
    "subscribed-pve-9": workstation.describe_small_cluster(target="pve-9", nodes=["pve1"])
    + 'subscription = true\ndescription = "Rack 4"\n',
    "single-alt-p8": workstation.describe_small_cluster(target="alt-p8", nodes=["pve1"]),
    "single-pve-9": workstation.describe_small_cluster(target="pve-9", nodes=["pve1"]),
    "chain-alt-p8": workstation.describe_small_cluster(target="alt-p8") + CHAIN,
    "chain-pve-6": workstation.describe_small_cluster(target="pve-6") + CHAIN,
    "chain-pve-9": workstation.describe_small_cluster(target="pve-9") + CHAIN,
    "api-alt-p11": workstation.describe_small_cluster(target="alt-p11").replace(*BY_API) + CHAIN,
    "api-pve-9": workstation.describe_small_cluster(target="pve-9").replace(*BY_API) + CHAIN,
}
DESCRIPTIONS = [
    *workstation.EXAMPLES,
    workstation.HOMELAB,
    *(path for path in workstation.FIXTURES if path.stem in ("trust_by_keys", "whole_cluster", "existing_network")),
]


def check_scripts(scripts: Iterable[RenderedScript]) -> list[str]:
    """Returns the findings in one script for each combination of chapters."""
    findings = []
    command = [*lint.build_shellcheck_command(), f"--exclude={EMPTY_LIST_CHECKS}"]
    for script in {tuple(chapter.name for chapter in one.chapters): one for one in scripts}.values():
        done = subprocess.run(command, input=script.text, capture_output=True, text=True, check=False)
        findings += [
            f"{script.node}.sh:{c['line']}: SC{c['code']} {c['message']}" for c in json.loads(done.stdout)["comments"]
        ]
    return findings


@pytest.mark.weekly
def test_the_script_of_a_node_that_only_joins_passes_shellcheck(tmp_path: Path) -> None:
    assert (
        check_scripts(workstation.render_scripts(workstation.load_view_from_text(ROLES["chain-alt-p8"], tmp_path))[2:])
        == []
    )


@pytest.mark.parametrize("roles", ROLES)
def test_scripts_of_every_role_pass_shellcheck(roles: str, tmp_path: Path) -> None:
    assert check_scripts(workstation.render_scripts(workstation.load_view_from_text(ROLES[roles], tmp_path))) == []


@pytest.mark.parametrize("path", DESCRIPTIONS, ids=lambda path: path.stem)
def test_scripts_of_the_examples_pass_shellcheck(path: Path) -> None:
    assert check_scripts(workstation.render_scripts(workstation.load_view(path))) == []


@pytest.mark.slow
def test_shellcheck_passes_without_options_in_a_built_folder(tmp_path: Path) -> None:
    description = workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"])
    description += '[exclusive]\ntables = ["account"]\n'  # with an empty list of accounts
    workstation.write_build(description.replace("[cluster]\n", "[cluster]\ncommit_scripts = false\n"), tmp_path)
    command = [lint.build_shellcheck_command()[0], "pve1.sh", "all_nodes.sh"]
    folder = tmp_path / "dist" / "small"
    assert {".shellcheckrc", ".gitignore"} <= {path.name for path in folder.iterdir()}
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False, timeout=lint.LIMIT)
    assert (done.returncode, done.stdout) == (0, "")
