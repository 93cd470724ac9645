"""Finds out which users, groups and memberships a realm maintains itself, by a sync or at each login."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from pvegen.probe.sections import parse_config_sections


class RealmSource(NamedTuple):
    """What one realm maintains. The rules are those of snippets/exclusive/undescribed.awk.

    - `is_ldap`: it is an LDAP or Active Directory realm, which can also be synced manually.
    - `is_synced`: it has a sync job, or defaults for a manual sync.
    - `has_claim`: each OpenID login adds the user to groups (login in PVE::API2::OpenId).
    - `overwrites_groups`: that login first removes the user from all groups.
    - `user_keys`: the keys of [[user]] that a sync sets (update_users in PVE::API2::Domains).
    """

    is_ldap: bool = False
    is_synced: bool = False
    has_claim: bool = False
    overwrites_groups: bool = False
    user_keys: tuple[str, ...] = ()


def read_realm_sources(realms: Sequence[str], jobs: Sequence[str]) -> dict[str, RealmSource]:
    """Return what each realm maintains, from the lines of domains.cfg and jobs.cfg."""
    sections = parse_config_sections("jobs.cfg", jobs)
    realms_with_job = {dict(job.options).get("realm") for job in sections if job.type == "realm-sync"}

    sources = {}
    for realm in parse_config_sections("domains.cfg", realms):
        options = dict(realm.options)
        if realm.type in ("ad", "ldap"):
            is_synced = realm.id in realms_with_job or "sync-defaults-options" in options
            mapped_keys = {pair.partition("=")[0] for pair in options.get("sync_attributes", "").split(",")}
            keys = ["firstname", "lastname", "email", "comment"] if is_synced else []
            keys += sorted(mapped_keys & {"enable", "expire"})
            sources[realm.id] = RealmSource(is_ldap=True, is_synced=is_synced, user_keys=tuple(keys))
        elif "groups-claim" in options:
            overwrites = options.get("groups-overwrite", "0").lower() not in ("0", "no", "off", "false")
            sources[realm.id] = RealmSource(has_claim=True, overwrites_groups=overwrites)
    return sources


def is_filled_by_realm(group: str, realms: Mapping[str, RealmSource]) -> bool:
    """Return whether a sync or a login sets the members of this group. Both name their groups NAME-REALM."""
    return group.endswith(tuple(f"-{name}" for name in realms))
