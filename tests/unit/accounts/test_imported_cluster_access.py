"""`imported` names the cluster-wide access of an import. A script gets what was deleted, while its owner stays."""

from __future__ import annotations

import pytest
from helpers import workstation
from helpers.account_support import format_table as table
from helpers.pve_values import load_view

from pvegen.tables.exclusive.imported import list_access_names, list_deleted_import_lines

PARTS = {
    "datacenter": '[datacenter]\nkeyboard = "de"\n',
    "migration": 'migration_type = "insecure"\n',
    "groups": '[[group]]\nname = "admins"\n[[group]]\nname = "banned"\n'
    + table("[[acl]]", path="/", groups=["banned"], roles=["NoAccess"]),
    "user": '[[user]]\nname = "anna@pam"\n',
    "memberships": 'groups = ["admins", "banned"]\n',
    "token": table("[[acl]]", path="/", tokens=["anna@pam!ci"], roles=["PVEAuditor"])
    + '[[token]]\nuser = "anna@pam"\nname = "ci"\n',
    "privsep": "privsep = false\n",
    "realm": table("[[realm]]", name="sso", type="openid", issuer_url="https://sso.example.org", client_id="pve"),
    "autocreate": "autocreate = true\n",
    "claim": 'groups_claim = "groups"\n',
    "firewall": '[firewall]\nmanagement = ["10.0.0.0/24",\n',
    "network": '"10.9.0.0/24",\n',
    "end": "]\n",
    "policy": 'policy_in = "ACCEPT"\n',
    "sets": '[[firewall.ipset]]\nname = "Office"\n',
    "office": 'cidr = ["10.8.0.0/24"]\n',
    "spam": '[[firewall.ipset]]\nname = "spam"\n',
    "senders": 'cidr = ["10.7.0.0/24"]\n',
    "accept": table("[[firewall.rule]]", type="in", action="ACCEPT", macro="HTTP", source="+Office"),
    "drop": table("[[firewall.rule]]", type="in", action="DROP", macro="SMTP", source="+spam"),
    "disabled": table("[[firewall.rule]]", type="in", action="ACCEPT", macro="FTP", enable=False),
    "use": table("[[firewall.rule]]", type="group", action="Web_1", iface="vmbr0"),
    "group": '[[firewall.group]]\nname = "Web_1"\n',
    "member": table("[[firewall.group.rule]]", type="in", action="ACCEPT", macro="HTTPS"),
}
DELETIONS = {
    "": [],
    "memberships": ["user/anna@pam/group/admins"],
    "privsep": ["key/token/anna@pam!ci/privsep"],
    "token privsep": ["acl//:anna@pam!ci:PVEAuditor", "token/anna@pam!ci"],
    "autocreate": ["key/realm/sso/autocreate"],
    "realm autocreate claim": [],
    "migration": ["key/options/migration.type"],
    "datacenter migration": [],
    "network": ["firewall/ipset/management/10.9.0.0/24"],
    "policy": ["firewall/option/policy_in:ACCEPT"],
    "accept": ["firewall/rule/IN_HTTP(ACCEPT)_-source_+office"],
    "office senders": ["firewall/members/office"],
    "claim": ["key/realm/sso/groups-claim"],
    "drop disabled": [],
    "use": ["firewall/rule/GROUP_web_1_-i_vmbr0"],
    "use member": ["firewall/group/web_1/IN_HTTPS(ACCEPT)", "firewall/rule/GROUP_web_1_-i_vmbr0"],
    "use group member": [],
    "firewall network end policy sets office spam senders accept drop disabled use group member": [],
}


@pytest.mark.parametrize("deleted", DELETIONS)
def test_deleted_access_is_listed_while_its_owner_is_described(deleted: str) -> None:
    cluster = workstation.describe_small_cluster("mypve", "pve-9", ["pve1"])
    imported = list_access_names(load_view(cluster + "".join(PARTS.values())))
    kept = "".join(text for name, text in PARTS.items() if name not in deleted.split())
    view = load_view(cluster + kept + table("[exclusive]", imported=imported))
    assert list_deleted_import_lines(view) == [f"imported {name}" for name in DELETIONS[deleted]]
