"""apply keeps what a realm sync has changed."""

from __future__ import annotations

import pytest
from helpers.directory_support import REALM_TABLE, list_groups, sync_directory
from history import build_with_release

from scripts.nodes import Nodes, plain_description

pytestmark = pytest.mark.sandbox

ONLY = ("--only", "access")
WITHOUT_RECORD = "08d23c54"
EVA = """
[[user]]
name = "eva@corp"
[[token]]
user = "eva@corp"
name = "ci"
[[acl]]
path = "/"
users = ["eva@corp"]
tokens = ["eva@corp!ci"]
roles = ["PVEAuditor"]
"""


def describe(groups: list[str], more: str = "") -> str:
    tables = (
        f'[[group]]\nname = "admins"\n[[group]]\nname = "ops-corp"\n[[user]]\nname = "ivan@corp"\ngroups = {groups}\n'
    )
    return plain_description("pve-9", 1, tables=REALM_TABLE + tables + more)


@pytest.mark.parametrize("release", ["", WITHOUT_RECORD])
def test_a_user_whom_a_sync_has_removed_is_a_task_and_the_rest_is_applied(release: str) -> None:
    with Nodes(describe([], EVA)) as nodes:
        box = nodes["pve1"]
        if release:
            box.put("/root/pve1.sh", build_with_release(release, describe([], EVA))["pve1"])
        assert box.run("sh /root/pve1.sh apply").status == (0 if release else 2)  # a token is missing
        sync_directory(box, {"ivan": ["ops"]})
        nodes.rebuild(describe(["admins"], EVA))
        if release:
            nodes.apply("pve1", "--only", "names").expect(0)
            # The release has format 2, after which a change of an existing object needs a plan.
            nodes.call("pve1", "plan", "/root/plan", *ONLY, "--overwrite").expect(2)
        nodes.apply("pve1", *ONLY, "--overwrite", *(["--plan", "/root/plan"] if release else [])).expect(0)
        assert list_groups(box, "ivan@corp") == ["admins", "ops-corp"]
        assert "eva@corp" not in box.read("/etc/pve/user.cfg")
        assert nodes.call("pve1", "verify", *ONLY).expect(1).failure_ids == ["user.removed|name=eva@corp"]
        box.run("pveum useradd eva@corp").check()
        nodes.apply("pve1", *ONLY).expect(0)
        assert "acl:1:/:eva@corp:PVEAuditor:" in box.read("/etc/pve/user.cfg")


@pytest.mark.weekly
@pytest.mark.parametrize("more", ["", '[exclusive]\ntables = ["group"]\n'], ids=["shared", "exclusive"])
def test_a_membership_that_leaves_the_description_is_removed_once(more: str) -> None:
    with Nodes(describe(["ops-corp"], more)) as nodes:
        box = nodes["pve1"]
        nodes.apply("pve1").expect(0)
        assert list_groups(box, "ivan@corp") == ["ops-corp"]
        nodes.rebuild(describe([], more))
        nodes.apply("pve1", "--only", "names").expect(0)
        nodes.apply("pve1", *ONLY).expect(0)
        assert list_groups(box, "ivan@corp") == []
        sync_directory(box, {"ivan": ["ops"]})
        nodes.call("pve1", "check", *ONLY).expect(0)


def test_an_old_version_refuses_only_a_new_user_of_a_case_insensitive_realm() -> None:
    def describe_users(*names: str, realm_keys: str = "case_sensitive = false\n") -> str:
        users = "".join(f'[[user]]\nname = "{name}@corp"\n' for name in names)
        return plain_description("pve-8", 1, tables=REALM_TABLE + realm_keys + users)

    with Nodes(describe_users("ivan", realm_keys="")) as nodes:
        box = nodes["pve1"]
        box.set_pve_version("8.3.0")
        box.run("sh /root/pve1.sh apply").check()
        nodes.rebuild(describe_users("ivan"))
        box.run("sh /root/pve1.sh apply").check()

        nodes.rebuild(describe_users("ivan", "eva"))
        refused = box.run("sh /root/pve1.sh apply")
        assert refused.status == 78 and "eva@corp" in refused.stdout
        box.set_pve_version("8.4.0")
        box.run("sh /root/pve1.sh apply").check()
