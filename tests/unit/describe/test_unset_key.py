"""`unset` takes each option that Proxmox VE can delete, and nothing else."""

from __future__ import annotations

import pytest
from helpers import workstation

from pvegen.describe.load import load_description_text
from pvegen.describe.model.lookup import list_tables
from pvegen.pve.deleted_keys import load_deleted_keys
from pvegen.pve.removal import load_removal_kinds

JOB = '[[backup]]\nid = "nightly"\nstorage = "local"\ntime = "21:00"\nkeep_last = 3\n'
PBS = '[[storage]]\nid = "pbs"\ntype = "pbs"\nserver = "10.0.0.9"\ndatastore = "main"\nusername = "pve@pbs"\n'
NFS = '[[storage]]\nid = "nas"\ntype = "nfs"\nserver = "10.0.0.9"\nexport = "/srv"\n'
AD = '[[realm]]\nname = "corp"\ntype = "ad"\ndomain = "example.org"\nserver1 = "dc"\nmode = "ldap"\n'
SMTP = '[[notifications.smtp]]\nname = "relay"\nserver = "mail"\nfrom_address = "a@example.org"\nmailto = ["b@example.org"]\n'


def list_errors(tables: str, target: str = "pve-9") -> list[str]:
    loaded = load_description_text("x.toml", workstation.describe_small_cluster(target=target) + tables)
    return [diagnostic.code for diagnostic in loaded.diagnostics if not diagnostic.is_warning]


@pytest.mark.parametrize(
    ("table", "key", "code"),
    [
        (JOB, "script", None),
        (JOB, "notes-template", None),
        (JOB, "guests", None),
        (AD, "base_dn", None),
        (SMTP, "port", None),
        (JOB, "scrpt", "PVE656"),
        (JOB, "prune-backups", "PVE656"),
        (NFS, "sparse", "PVE656"),
        (JOB, "storage", "PVE657"),
        (JOB, "unset", "PVE657"),
        (PBS.replace('username = "pve@pbs"\n', ""), "username", "PVE657"),
        (NFS, "snapshot_as_volume_chain", "PVE657"),
        (SMTP, "mode", "PVE657"),
        (AD + 'sync_time = "04:00"\n', "sync_scope", "PVE657"),
        ('[[user]]\nname = "anna@pam"\n', "groups", "PVE657"),
        (PBS, "encryption-key", "PVE658"),
        (PBS, "encrypt", "PVE658"),
        (PBS, "password", "PVE658"),
        (SMTP, "password", "PVE658"),
        (JOB, "keep_last", "PVE659"),
        (AD, "sync_removes", "PVE641"),
    ],
)
def test_a_name_is_accepted_or_gets_one_error(table: str, key: str, code: str | None) -> None:
    assert list_errors(f'{table}unset = ["{key}"]\n') == ([code] if code else [])


def test_unsetting_verify_does_not_replace_the_choice_that_tls_needs() -> None:
    realm = AD.replace('"ldap"', '"ldaps"')
    assert list_errors(realm + 'unset = ["verify"]\n') == list_errors(realm) != []


def test_a_job_in_vzdump_cron_cannot_be_changed() -> None:
    assert list_errors(JOB + 'unset = ["script"]\n', "pve-6") == ["PVE606"]


def test_each_object_with_an_optional_key_has_unset() -> None:
    for header, table, _ in list_tables():
        name = header.strip("[]")
        keys = [key for key, declared in table.KEYS.items() if declared.is_unmanaged_if_omitted]
        if name in load_removal_kinds() and "unset" not in table.KEYS:
            assert all(f"{name}.{key}" in load_deleted_keys()["undone_by"] for key in keys), name
