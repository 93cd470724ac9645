"""`imported` names each login of an import, and a script gets only those that the description has lost."""

from __future__ import annotations

from helpers import workstation
from helpers.account_support import declare_account, make_key
from helpers.account_support import format_table as table
from helpers.pve_values import load_view

from pvegen.describe.derivation.views import View
from pvegen.tables.accounts.imported import list_deleted_accounts, list_deleted_root_keys
from pvegen.tables.accounts.model import compute_fingerprint
from pvegen.tables.exclusive.imported import list_access_names, list_deleted_import_lines

LAPTOP, PHONE = make_key("laptop"), make_key("phone")
ANNA, CARL = declare_account("anna", keys=[LAPTOP]), declare_account("carl", keys=[PHONE], nodes=["pve2"])
IMPORT = "".join(
    [
        table("[ssh]", root_keys=[LAPTOP]),
        declare_account("anna", keys=[LAPTOP, PHONE], groups=["sudo"]),
        CARL,
        table("[[user]]", name="carl@pam"),
        table("[[user]]", name="root@pam", email="ops@example.org"),
        table("[[group]]", name="ops"),
        table("[[acl]]", path="/vms", users=["carl@pam"], roles=["NoAccess"]),
    ]
)


def load(tables: str) -> View:
    view: View = load_view(workstation.describe_small_cluster("mypve", "pve-9", ["pve1", "pve2"]) + tables)
    return view


def list_deleted(tables: str, exceptions: str = "") -> list[list[str]]:
    view = load(tables + table("[exclusive]", imported=list_access_names(load(IMPORT))) + exceptions)
    accounts = [list_deleted_accounts(view.description, node) for node in ("pve1", "pve2")]
    return [list_deleted_import_lines(view), list_deleted_root_keys(view.description), *accounts]


def test_an_unedited_import_has_deleted_nothing() -> None:
    assert list_deleted(IMPORT) == [[], [], [], []]


def test_deleted_access_is_listed_for_the_nodes_that_had_it() -> None:
    key = f"anna/key/{compute_fingerprint(PHONE)}"
    parts = ["anna/group/sudo", key]
    assert list_deleted(ANNA) == [["imported user/carl@pam"], [compute_fingerprint(LAPTOP)], parts, [*parts, "carl"]]


def test_an_excepted_account_stays_with_its_keys() -> None:
    assert list_deleted(ANNA, 'except = ["account/*"]\n')[2:] == [[], []]
