"""`build` and `diff` say what happens to each deleted key, and the values that they advise are valid."""

from __future__ import annotations

import pytest
from helpers import deleted_keys_support, pve_values
from helpers.diff_support import compare_views
from helpers.removal_descriptions import BEN, HEAD

from pvegen.comparison.deleted_keys import find_kept_key, list_deleted_keys
from pvegen.comparison.dropped_report import format_dropped_objects_as_text
from pvegen.describe.derivation.views import View
from pvegen.describe.model.lookup import list_tables
from pvegen.pve.deleted_keys import is_unset_if_deleted, load_deleted_keys

JOB = '[[backup]]\nid = "nightly"\ntime = "02:00"\nstorage = "local"\nkeep_last = 3\n'
DATA = '[[storage]]\nid = "data"\ntype = "dir"\npath = "/srv/data"\n'
SMTP = '[[notifications.smtp]]\nname = "relay"\nserver = "mail"\nfrom_address = "a@example.org"\nmailto = ["b@example.org"]\n'
CLASSES = {header.strip("[]"): table for header, table, _ in list_tables()}


def test_a_firewall_that_is_no_longer_disabled_is_not_said_to_keep_its_value() -> None:
    firewall = '[firewall]\nmanagement = ["10.0.0.0/24"]\n'
    new = load_view(firewall)
    assert list(list_deleted_keys(load_view(f"{firewall}enable = false\n"), new)) == []
    assert find_kept_key(new, ("firewall", "enable")) is None
    assert [one.fate for one in list_deleted_keys(load_view(f"{firewall}enable = true\n"), new)] == ["keeps-value"]


def load_view(tables: str) -> View:
    view: View = pve_values.load_view(HEAD + tables)
    return view


@pytest.mark.parametrize(
    ("table", "line", "fate", "risk", "text"),
    [
        (BEN, 'email = "ben@example.org"', "unset", "shared", "defaults:\n  user/ben@pve, email"),
        (BEN, "enable = false", "keeps-value", "left", 'enable: unset = ["enable"] would undo it'),
        ("", '[datacenter]\nkeyboard = "de"', "unset", "harmless", "datacenter.keyboard"),
        ("", '[datacenter]\nmac_prefix = "02:AB"', "keeps-value", "left", 'unset = ["mac_prefix"]'),
        (JOB, "keep_monthly = 6", "keeps-value", "left", 'unset = ["keep_monthly"]'),
        (JOB, "enabled = false", "reset", "backups_begin", "removal:\n  job/nightly, enabled"),
        (JOB, 'days = ["sat"]', "unset", "prunes_backups", "job/nightly, days"),
        (JOB, "guests = [100]", "widened", "widens", "removal:\n  job/nightly, guests"),
        (JOB, 'pool = "web"', "widened", "widens", "removal:\n  job/nightly, pool"),
        (DATA, 'nodes = ["pve1"]', "keeps-value", "left", 'unset = ["nodes"]'),
        (DATA, 'content = ["iso"]', "keeps-value", "left", 'unset = ["content"]'),
        (SMTP, 'mode = "insecure"', "keeps-value", "left", 'mode = "tls" would undo it'),
    ],
)
def test_a_deleted_key_is_named_with_its_effect(table: str, line: str, fate: str, risk: str, text: str) -> None:
    old, new = load_view(f"{table}{line}\n"), load_view(table)
    deleted = list(list_deleted_keys(old, new))
    assert [one.fate for one in deleted] == [fate]
    assert text in format_dropped_objects_as_text(deleted)
    assert compare_views(old, new).changes[0].effects[0].risk == risk


def test_the_offered_line_has_all_keys_of_its_table() -> None:
    job = JOB + 'unset = ["tmpdir"]\n'
    deleted = list(list_deleted_keys(load_view(job + "lockwait = 5\nstopwait = 5\n"), load_view(job)))
    assert format_dropped_objects_as_text(deleted).count('unset = ["tmpdir", "lockwait", "stopwait"]') == 2


BARE_JOB = JOB.replace("keep_last = 3\n", "")
LOCAL = '[[storage]]\nid = "local"\ntype = "dir"\nkeep_last = {}\n'
SYNCED = (
    '[[realm]]\nname = "corp"\ntype = "ad"\ndomain = "example.org"\nserver1 = "dc"\nmode = "ldap"\n'
    'sync_time = "04:00"\nsync_defaults_remove_vanished = ["entry"]\n'
)


@pytest.mark.parametrize(
    ("table", "line", "risk"),
    [
        (JOB, 'script = "/bin/hook"', "shared"),
        (JOB, "keep_monthly = 6", "prunes_backups"),
        (JOB, "remove = false", "prunes_backups"),
        (BARE_JOB, "keep_last = 3", "prunes_backups"),
        (LOCAL.format(1) + BARE_JOB, "keep_last = 3", "prunes_backups"),
        (LOCAL.format(9) + BARE_JOB, "keep_last = 3", "shared"),
        (DATA, "keep_last = 3", "prunes_backups"),
        (DATA, 'content_dirs = ["images=disks"]', "volumes"),
        (DATA, 'nodes = ["pve1"]', "shared"),
        (BEN, 'expire = "2027-01-31"', "access"),
        (SYNCED, "sync_removes = []", "sync_removes"),
        ('[firewall]\nmanagement = ["10.0.0.0/24"]\n', 'policy_out = "DROP"', "firewall"),
    ],
)
def test_an_unset_key_has_the_risk_of_the_value_that_takes_effect(table: str, line: str, risk: str) -> None:
    old, new = load_view(f"{table}{line}\n"), load_view(f'{table}unset = ["{line.split()[0]}"]\n')
    assert [one.fate for one in list_deleted_keys(old, new)] == ["unset"]
    assert [change.risk for change in compare_views(old, new).changes] == [risk, risk]
    assert [change.risk for change in compare_views(new, load_view(table)).changes] == ["left"]


def test_unsetting_a_count_that_was_deleted_earlier_may_prune() -> None:
    [change] = compare_views(load_view(JOB), load_view(JOB + 'unset = ["keep_monthly"]\n')).changes
    assert change.risk == "prunes_backups"


def test_a_pool_in_place_of_guests_does_not_widen_the_job() -> None:
    old, new = load_view(JOB + "guests = [100]\n"), load_view(JOB + 'pool = "web"\n')
    assert list(list_deleted_keys(old, new)) == []
    risks = {effect.risk for change in compare_views(old, new).changes for effect in change.effects}
    assert "fewer_backups" in risks and "widens" not in risks


def test_the_keys_of_a_deleted_built_in_object_are_named() -> None:
    old = load_view('[[user]]\nname = "root@pam"\nemail = "ops@example.org"\n')
    assert [(one.name, one.fate) for one in list_deleted_keys(old, load_view(""))] == [
        ("user/root@pam, email", "keeps-value")
    ]


def test_each_listed_option_belongs_to_a_key_that_can_be_deleted() -> None:
    for name, options in load_deleted_keys()["unset"].items():
        keys = [key for key in CLASSES[name].KEYS if is_unset_if_deleted(name, key)]
        assert len(keys) >= len(options), name
        assert all(CLASSES[name].KEYS[key].is_unmanaged_if_omitted for key in keys), name
    load_view(deleted_keys_support.format_tables(deleted_keys_support.list_resettable_keys()))


def test_each_advised_value_has_the_type_of_its_key() -> None:
    for dotted, value in load_deleted_keys()["undone_by"].items():
        name, _, key = dotted.rpartition(".")
        declared = CLASSES[name].KEYS[key]
        assert declared.is_unmanaged_if_omitted and not is_unset_if_deleted(name, key), dotted
        assert type(value) is type(declared.parse_example()), dotted


def test_each_key_that_can_stay_unchanged_has_exactly_one_class() -> None:
    data = load_deleted_keys()
    classes = (data["reset"], data["removed"], *data["kept"].values())
    classified = [f"{name}.{key}" for one_class in classes for name, keys in one_class.items() for key in keys]
    unchanged = {
        f"{name}.{key}"
        for name, table in CLASSES.items()
        for key, declared in table.KEYS.items()
        if declared.is_unmanaged_if_omitted and not is_unset_if_deleted(name, key)
    }
    assert not unchanged - set(classified), (
        "Classify these keys in pvegen/pve/deleted_keys.toml: under [reset] if the default gives less access or more "
        "backups, under [unset] if unsetting is harmless, and otherwise under one of the tables [kept.*]."
    )
    assert sorted(classified) == sorted(unchanged), "pvegen/pve/deleted_keys.toml has a key twice, or an obsolete one."
