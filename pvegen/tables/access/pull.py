"""How `pvegen pull` treats realms, users and permissions.

Pull copies changes that were made in the cluster into the description. `PullRules` documents the methods. Objects have
names such as "user/anna@pve". Pull never adds a "foreign" object, which a realm or another tool maintains, and adds a
"doubtful" one only on request.

`facts.lines` has a node's configuration files: user.cfg under "account", domains.cfg under "realm", and jobs.cfg under
"job". A "dialog" is a form of the web interface. `except` in [exclusive] names the objects that are left to others.
"""

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from itertools import product
from typing import ClassVar

from pvegen.describe.derivation.cluster_objects import is_excepted, list_cluster_objects
from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.describe.model.kinds_cluster import MOMENT, parse_epoch_seconds
from pvegen.messages.catalogue import format_message
from pvegen.probe.facts import Facts
from pvegen.probe.sections import parse_config_sections
from pvegen.pve import access as pve_access
from pvegen.pve.options import load_options
from pvegen.pve.removal import ClusterObject, get_holder_kind, load_removal_kinds
from pvegen.pve.text import escape_non_ascii
from pvegen.tables.access import plan, probe, pull_new_access, pull_uncovered_roles
from pvegen.tables.access.pull_permissions import NOT_PROPAGATED, list_holders, regroup_permissions, split_permissions
from pvegen.tables.access.realm_sources import RealmSource, is_filled_by_realm, read_realm_sources
from pvegen.tables.pull_rules import Entry, PullRules, Reading, Values
from pvegen.targets import Target

_DAY = 86400
_ROOT = "root@pam"
_SYNC_KEYS = (*pve_access.SYNC, *load_options()["sync"])
# The cluster records each applied membership and role as the entry's name, one of these separators, and the list item:
# "user/anna@pve/group/ops" or "acl//vms:anna@pve:PVEAuditor".
_PART_SEPARATORS = {"user": {"groups": "/group/"}, "acl": {"roles": ":", NOT_PROPAGATED: ":"}}


class AccessRules(PullRules):
    """The rules for the tables of access control."""

    TABLES = plan.TABLES
    GROUPED = ("acl",)
    IGNORED = ("user.needs_password",)
    ALTERNATIVES = (("roles", NOT_PROPAGATED),)
    DEFAULTS: ClassVar[Values] = {
        "realm.verify": None,  # false must be stated
        "user.enable": True,
        "token.privsep": True,
        "acl.holder": None,
        "acl.roles": [],
        f"acl.{NOT_PROPAGATED}": [],
    }

    def read(self, facts: Facts, view: View, target: Target, reading: Reading) -> None:
        # Passing no realms makes the import include the users of LDAP and Active Directory too.
        tables, _ = probe.import_user_config(facts.lines["account"], {}, with_all_users=True)
        probe.mark_users_without_password(tables, facts.lines["no-password"])
        users = tables.setdefault("user", [])
        if not any(user["name"] == _ROOT for user in users):
            users.append({"name": _ROOT})
        reading.data |= tables | {"acl": list(_list_permissions(tables, view))}
        reading.built_in |= {f"user/{_ROOT}", "realm/pam", "realm/pve"}

        _mark_excepted_tokens(tables.get("token", ()), view.description, reading)
        _mark_permissions_of_deleted_guests(facts, reading)
        _read_realms(facts, reading)
        _leave_accounts_to_realms(facts, view.description, reading)

    def adapt_entries(self, entries: list[Entry], description: Description) -> Iterator[Entry]:
        for entry in entries:
            if entry.table == "token":
                yield entry._replace(owners=(f"user/{escape_non_ascii(entry.values['user'])}",))
            elif entry.table == "user" and "group" in description.exclusive.tables:
                yield entry._replace(values=entry.values | {"groups": entry.values.get("groups", [])})
            elif entry.table != "acl":
                yield entry
        yield from split_permissions(entry for entry in entries if entry.table == "acl")

    def is_side_effect(self, key: str, old: Values, new: Values) -> bool:
        if key != "expire":
            return False
        if not all(key in values and is_valid_for_value_type(MOMENT, values[key]) for values in (old, new)):
            return False
        # A dialog moves the expiry to the start of its day, in the time zone of the browser.
        return 0 <= int(parse_epoch_seconds(old[key])) - int(parse_epoch_seconds(new[key])) < _DAY

    def list_obsolete_keys(self, edited: Values, now: Values) -> Iterable[str]:
        return () if edited.get("sync_time") or now.get("sync_time") else _SYNC_KEYS

    def drop_deleted_parts(self, entry: Entry, described: Values, recorded: Container[str]) -> Values:
        """Omit the sync job, groups and roles that scripts have applied (`recorded`), but are no longer `described`."""
        values = dict(entry.values)
        if entry.table == "realm" and "sync_time" not in described and _name_sync_job(values["name"]) in recorded:
            return {key: value for key, value in values.items() if key not in _SYNC_KEYS}

        for key, separator in _PART_SEPARATORS.get(entry.table, {}).items():
            if not values.get(key):
                continue
            described_items = described.get("roles" if key == NOT_PROPAGATED else key, ())
            applied_items = {item for item in values[key] if f"{entry.name}{separator}{item}" in recorded}
            deleted_items = applied_items.difference(described_items)
            values[key] = [item for item in values[key] if item not in deleted_items]

        is_emptied_permission = values.get("roles") == [] and not described
        return {} if is_emptied_permission else values

    def regroup(self, tables: Sequence[Values], wanted: Mapping[str, Values]) -> list[list[Values]]:
        return regroup_permissions(tables, wanted)

    def list_new_access(self, old: Mapping[str, Entry], new: Mapping[str, Entry]) -> Iterable[str]:
        return pull_new_access.list_new_access(old, new)

    def list_uncovered_access(self, before: Mapping[str, Entry], after: Mapping[str, Entry]) -> Iterable[str]:
        return pull_uncovered_roles.list_uncovered_roles(before, after)


def _name_sync_job(realm: str) -> str:
    return f"sync/sync-{realm.replace('.', '-')}"


def _mark_excepted_tokens(tokens: Iterable[Values], description: Description, reading: Reading) -> None:
    """Mark the tokens that `except` in [exclusive] leaves to others."""
    for table in tokens:
        token = ClusterObject(load_removal_kinds()["token"], f"{table['user']}!{table['name']}")
        if is_excepted(token, description):
            reading.foreign.add(token.name)


def _mark_permissions_of_deleted_guests(facts: Facts, reading: Reading) -> None:
    """Read the lines "OBJECT GUEST", each of which names an object that refers to a deleted guest."""
    for line in facts.lines["lost-guest"]:
        name, _, guest = line.partition(" ")
        if name.startswith("acl/"):
            reading.obsolete.add(name)
            reading.notes[name] = format_message("pull", "permission_without_guest", name=name, guest=guest)


def _read_realms(facts: Facts, reading: Reading) -> None:
    realms, _ = probe.import_realms(facts.lines["realm"], with_built_in=True)
    probe.import_realm_sync_jobs(facts.lines["job"], realms)
    reading.data["realm"] = [_add_encryption_defaults(imported.table) for imported in realms]
    for section in parse_config_sections("domains.cfg", facts.lines["realm"]):
        reading.add_existing(f"realm/{section.id}", section.options)

    realms_with_job = {dict(job.options).get("realm") for job in parse_config_sections("jobs.cfg", facts.lines["job"])}
    reading.parts |= {_name_sync_job(name) for name in realms_with_job if name}
    for realm in reading.data["realm"]:
        if realm["name"] in realms_with_job and "sync_time" not in realm:
            reading.unknown_keys[f"realm/{realm['name']}"] = _SYNC_KEYS


def _add_encryption_defaults(realm: Values) -> Values:
    """Return a realm with the values that a description must state, even if domains.cfg lacks them."""
    if "mode" not in pve_access.REALMS[realm["type"]].takes:
        return realm
    stated = realm | {"mode": realm.get("mode", "ldap"), "verify": realm.get("verify", False)}
    if stated["mode"] == "ldap" and not stated["verify"]:
        del stated["verify"]
    return stated


def _leave_accounts_to_realms(facts: Facts, description: Description, reading: Reading) -> None:
    """Mark the users, groups and properties that a realm's sync or login maintains.

    A user's memberships in the realm's own groups (NAME-REALM) are replaced by the described ones, so they never
    differ.
    """
    sources = read_realm_sources(facts.lines["realm"], facts.lines["job"])
    autocreating = {realm["name"] for realm in reading.data["realm"] if realm.get("autocreate")}
    described_groups = {user.name: user.groups or () for user in description.user}
    groups = [group["name"] for group in reading.data.get("group", ())]
    reading.foreign |= {f"group/{group}" for group in groups if is_filled_by_realm(group, sources)}

    for user in reading.data["user"]:
        name, realm = f"user/{escape_non_ascii(user['name'])}", user["name"].rpartition("@")[2]
        source = sources.get(realm, RealmSource())
        if source.is_synced or realm in autocreating:
            reading.foreign.add(name)
        elif source.is_ldap:
            reading.doubtful.add(name)
        reading.unknown_keys[name] = (*source.user_keys, "groups") if source.overwrites_groups else source.user_keys

        if realm in sources:
            local_groups = [group for group in user.get("groups", ()) if not group.endswith(f"-{realm}")]
            realm_groups = [group for group in described_groups.get(user["name"], ()) if group.endswith(f"-{realm}")]
            user["groups"] = local_groups + realm_groups


def _list_permissions(tables: probe.Tables, view: View) -> Iterator[Values]:
    """Yield a table for each role of each holder, unless `except` leaves it to others.

    The permissions of a deleted token or role stay in user.cfg until its next change, but have no effect.
    """
    described = {cluster_object.name for cluster_object in list_cluster_objects(view)}
    tokens = {f"{token['user']}!{token['name']}" for token in tables.get("token", ())}
    roles = {*pve_access.ROLES, *(role["name"] for role in tables.get("role", ()))}

    for acl in tables.get("acl", ()):
        common = {key: acl[key] for key in ("path", "propagate") if key in acl}
        for holder, role in product(list_holders(acl), acl.get("roles", ())):
            permission = ClusterObject(load_removal_kinds()["acl"], f"{acl['path']}:{holder}:{role}")
            kind = get_holder_kind(holder)
            is_token_deleted = kind == "token" and holder not in tokens
            is_role_deleted = role not in roles and not role.startswith("PVE")
            if is_token_deleted or is_role_deleted:
                continue
            if permission.name in described or not is_excepted(permission, view.description):
                yield common | {"roles": [role], f"{kind}s": [holder.removeprefix("@")]}
