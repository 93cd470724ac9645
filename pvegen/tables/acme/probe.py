"""Imports ACME accounts and each node's ACME domains from the "acme" lines of the facts. Plugins are a collection."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any

from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.describe.model.kinds_cluster import CONFIG_ID
from pvegen.document.source import Path
from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Facts, Notes
from pvegen.pve import acme
from pvegen.pve.harmless import is_harmless
from pvegen.tables.acme.model import ALIAS, DOMAIN

Table = dict[str, Any]
_OPTION = re.compile(r"(acme|acmedomain[0-5]):(.*)")
_PUBLIC_SERVER = re.compile(r"https://[^/]+\.letsencrypt\.org/")


def import_table(context: ImportContext) -> Notes:
    """Adds [acme], and the ACME settings of the nodes."""
    return import_acme(context.nodes, context.data)


def import_acme(ordered: Sequence[Facts], data: Table) -> dict[Path, list[str]]:
    """Adds the accounts, and the domains of each node in `data`. Returns comments by path."""
    notes: dict[Path, list[str]] = {}
    for number, (account, hidden) in enumerate(read_accounts(ordered)):
        data.setdefault("acme", {}).setdefault("account", []).append(account)
        notes["acme", "account", number] = [import_message("hidden", option=key) for key in hidden]
        if "directory" in account and "ca" not in account and not _PUBLIC_SERVER.match(account["directory"]):
            notes["acme", "account", number].append(import_message("acme_no_ca"))
    for number, facts in enumerate(ordered):
        lines = _select_lines(facts, "config")
        tables = parse_node_settings(lines)
        if tables is None:
            notes["node", number, "acme"] = [import_message("other_thing", thing="; ".join(lines))]
        elif tables and not _has_certificate_for(tables, _select_lines(facts, "name")):
            tables.setdefault("acme", {})["order"] = False
            notes["node", number, "acme"] = [import_message("acme_no_certificate")]
        data["node"][number] |= tables or {}
    return notes


def _select_lines(facts: Facts, topic: str) -> list[str]:
    """Returns the rest of the "acme" lines that start with these words."""
    return [line.removeprefix(f"{topic} ") for line in facts.lines["acme"] if line.startswith(f"{topic} ")]


def read_accounts(ordered: Sequence[Facts]) -> list[tuple[Table, list[str]]]:
    """Reads "account NAME [KEY VALUE]" and "ca NAME LINE". A CA is imported only if all nodes have the same.

    Returns each account's table, and the keys that it lacks because their values are not harmless.
    """
    accounts = []
    for name in dict.fromkeys(line.split()[0] for line in _select_lines(ordered[0], "account")):
        account: Table = {"name": name}
        hidden = []
        for key, stored in (("directory", "directory"), ("contact", "mailto"), ("tos_url", "tos")):
            values = _select_lines(ordered[0], f"account {name} {stored}")
            if not all(is_harmless("priv/acme", stored, value) for value in values):
                hidden.append(key)
            elif values:
                account[key] = values if key == "contact" else values[0]
        cas = {"\n".join(_select_lines(facts, f"ca {name}")) for facts in ordered}
        if len(cas) == 1 and (ca := cas.pop()):
            account["ca"] = ca
        accounts.append((account, hidden))
    return accounts


def parse_node_settings(lines: Sequence[str]) -> Table | None:
    """Converts the ACME lines of a node's configuration to its tables, as get_acme_conf in PVE::NodeConfig reads them.

    Returns None unless they can be described completely, because a script removes the domains that are not described.
    """
    stored = {found[1]: _parse_properties(found[2]) for found in map(_OPTION.fullmatch, lines) if found}
    if not stored:
        return {}
    main = stored.pop("acme", {})
    account = main.get("account", acme.DEFAULT_ACCOUNT)
    domains = [domain.lower() for domain in main.get("domains", "").split(";") if domain]
    entries = [_convert_domain_entry(stored[option]) for option in sorted(stored)]
    names = [*domains, *(entry["domain"] for entry in entries)]
    values = [(CONFIG_ID, account), *((DOMAIN, name) for name in names)]
    values += [
        (kind, one[key]) for one in entries for key, kind in (("plugin", CONFIG_ID), ("alias", ALIAS)) if key in one
    ]
    if not names or len(set(names)) < len(names) or not all(is_valid_for_value_type(*value) for value in values):
        return None
    own = {"account": account if account != acme.DEFAULT_ACCOUNT else "", "domains": domains}
    return _drop_empty({"acme": _drop_empty(own), "acmedomain": entries})


def _parse_properties(text: str) -> dict[str, str]:
    """Parses a property string such as "web.example.org,plugin=zone", whose default key is `domain`."""
    parts = [part.partition("=") for part in "".join(text.split()).split(",") if part]
    return dict((key, value) if equals else ("domain", key) for key, equals, value in parts)


def _convert_domain_entry(properties: dict[str, str]) -> Table:
    """Returns the table of an acmedomainN option. Without a DNS plugin, Proxmox VE ignores the alias."""
    table = {"domain": properties.get("domain", "").lower()}
    if properties.get("plugin", acme.STANDALONE) != acme.STANDALONE:
        table |= _drop_empty({"plugin": properties["plugin"], "alias": properties.get("alias", "").lower()})
    return table


def _drop_empty(table: Table) -> Table:
    return {key: value for key, value in table.items() if value}


def _has_certificate_for(tables: Table, certificate_names: Sequence[str]) -> bool:
    """Returns whether a certificate with these names, which may be wildcards, covers all domains of a node."""
    names = {name.lower() for name in certificate_names}
    domains = [*tables.get("acme", {}).get("domains", ()), *(entry["domain"] for entry in tables.get("acmedomain", ()))]
    return all(names & {domain, f"*.{domain.partition('.')[2]}"} for domain in domains)
