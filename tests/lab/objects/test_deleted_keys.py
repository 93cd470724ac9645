"""Deleted and unset keys, and the days and guests of backup jobs, on a real Proxmox VE node."""

from __future__ import annotations

import re
from collections import Counter

import pytest
from helpers import deleted_keys_support

from lab.cluster import Lab
from lab.descriptions import description
from lab.guest_support import guest
from lab.objects import unset_support
from lab.sdn_support import enable_sdn_reload
from pvegen.pve.collections import load_cluster_object_kinds

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9")]

HEAD = re.sub(r"format = \d", "format = 3", description("pve-9", 1))
FILES = (
    "datacenter.cfg storage.cfg domains.cfg user.cfg jobs.cfg notifications.cfg ha/resources.cfg ha/rules.cfg "
    "mapping/*.cfg sdn/vnets.cfg"
)
# These objects need a secret, which apply does not create.
WITH_SECRETS = """
pveum useradd anna@pam && pveum user token add anna@pam ci --privsep 0 >/dev/null &&
pvesh create /cluster/notifications/endpoints/gotify --name phone --server https://gotify.example.org --token word
"""


def read_configuration(nodes: Lab, files: str = FILES) -> Counter[str]:
    """Return the lines of all files. Proxmox VE writes sections and the items of sets in any order."""
    lines = nodes["pve1"].run(f"cd /etc/pve && grep . {files}").check().stdout.splitlines()
    return Counter(" ".join(sorted(re.split("[ ,]", line))) for line in lines)


def apply_plan(nodes: Lab, *options: str) -> str:
    """Make a plan, apply it and verify the node. Return the plan."""
    nodes.call("pve1", "plan", "/root/plan", *options).expect(2)
    nodes.call("pve1", "apply", "--plan", "/root/plan", *options).expect(0)
    nodes.call("pve1", "verify").expect(0)
    return nodes["pve1"].read("/root/plan")


def test_deleted_keys_are_unset_and_changed_jobs_are_repaired() -> None:
    plain = HEAD + deleted_keys_support.format_tables()
    keys = deleted_keys_support.list_resettable_keys()
    with Lab(plain) as nodes:
        node = nodes["pve1"]
        guest(nodes, "pve1", 100, memory=64, start=False)
        enable_sdn_reload(node)
        node.run(WITH_SECRETS).check()
        node.run("pvesh set /cluster/options --tag-style case-sensitive=1 --delete keyboard").check()
        nodes.call("pve1", "apply").expect(0)
        before, record = read_configuration(nodes), node.read("/etc/pve/pvegen-described")

        nodes.rebuild(HEAD + deleted_keys_support.format_tables(keys))
        nodes.call("pve1", "apply").expect(0)
        nodes.rebuild(plain)
        apply_plan(nodes, "--take-back")
        after = read_configuration(nodes)
        assert node.read("/etc/pve/pvegen-described") == record

        node.run("pveum usermod anna@pam --comment Manual").check()
        node.run("pvesh set /cluster/backup/nightly --schedule 'sun 21:00' --vmid 100").check()
        nodes.call("pve1", "verify", "--only", "backup").expect(1)
        assert "TODO by plan" in nodes.call("pve1", "apply").expect(0).stdout
        assert {"\tschedule 21:00", "\tvmid 100"} <= set(node.read("/etc/pve/jobs.cfg").splitlines())
        assert "change backup removal job/nightly/guest-selection" in apply_plan(nodes)
        assert ":Manual:" in node.read("/etc/pve/user.cfg")
        node.run("pveum usermod anna@pam --comment ''").check()
        assert after == before
        assert read_configuration(nodes) == before


def test_the_options_of_each_kind_of_object_are_unset() -> None:
    headers = {kept.partition("\n")[0].strip("[]") for kept in unset_support.TABLES}
    assert load_cluster_object_kinds().keys() - headers == {"ha.group"}  # version 9 has none
    with_unset = HEAD + unset_support.format_tables(is_unset=True)
    with Lab(with_unset) as nodes:
        node = nodes["pve1"]
        guest(nodes, "pve1", 100, memory=64, start=False)
        enable_sdn_reload(node)
        node.put("/root/answer.pl", unset_support.ANSWER)
        node.run(unset_support.EXISTING).check()
        apply_plan(nodes)
        before = read_configuration(nodes, unset_support.FILES)

        nodes.rebuild(HEAD + unset_support.format_tables(is_unset=False))
        apply_plan(nodes)
        added = read_configuration(nodes, unset_support.FILES) - before
        assert {file for file in unset_support.FILES.split() if not any(f"{file}:" in line for line in added)} == set()

        nodes.rebuild(with_unset)
        apply_plan(nodes, "--take-back")
        assert read_configuration(nodes, unset_support.FILES) == before
