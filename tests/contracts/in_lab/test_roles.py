"""pveum: the built-in roles (create_roles in PVE::AccessControl)."""

from lab.cluster import Lab

from pvegen.pve.access import ROLES

from .support import ON_CLUSTER

pytestmark = ON_CLUSTER


def test_every_built_in_role_can_be_granted_and_no_other(cluster: Lab) -> None:
    pve1, roles = cluster["pve1"], ",".join(ROLES)
    pve1.run("pveum groupadd holders").check()
    granted = pve1.run(f"pveum aclmod /vms --groups holders --roles {roles}")
    refused = pve1.run("pveum aclmod /vms --groups holders --roles PVESysUser")
    pve1.run("pveum groupdel holders").check()
    granted.check()
    assert refused.status != 0 and "role 'PVESysUser' does not exist" in refused.stderr
