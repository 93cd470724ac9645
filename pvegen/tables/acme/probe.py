"""Imports ACME accounts and each node's ACME domains. DNS plugins are imported by tables/collections/probe.py.

The input is the "facts": the lines that probe.sh prints on each node. After "acme", a line has one of these forms:

- "account NAME [KEY VALUE]": an account, or one of its settings.
- "ca NAME LINE": a line of the CA certificate that the node trusts for an account.
- "config LINE": an ACME line of the node's configuration, such as "acmedomain0: web.example.org,plugin=zone".
- "name DOMAIN": a name in the node's present certificate.
"""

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


def import_acme(nodes: Sequence[Facts], data: Table) -> dict[Path, list[str]]:
    """Adds the accounts, and the domains of each node in `data`. Returns comments by path."""
    notes: dict[Path, list[str]] = {}
    for number, (account, hidden) in enumerate(read_accounts(nodes)):
        data.setdefault("acme", {}).setdefault("account", []).append(account)
        notes["acme", "account", number] = [import_message("hidden", option=key) for key in hidden]
        if "directory" in account and "ca" not in account and not _PUBLIC_SERVER.match(account["directory"]):
            notes["acme", "account", number].append(import_message("acme_no_ca"))

    for number, facts in enumerate(nodes):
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


def read_accounts(nodes: Sequence[Facts]) -> list[tuple[Table, list[str]]]:
    """Reads the accounts. A CA is imported only if all nodes have the same.

    Returns each account's table, and the keys that are left out because their values may contain a credential.
    """
    accounts = []
    for name in dict.fromkeys(line.split()[0] for line in _select_lines(nodes[0], "account")):
        account: Table = {"name": name}
        hidden = []
        for key, stored in (("directory", "directory"), ("contact", "mailto"), ("tos_url", "tos")):
            values = _select_lines(nodes[0], f"account {name} {stored}")
            if not all(is_harmless("priv/acme", stored, value) for value in values):
                hidden.append(key)
            elif values:
                account[key] = values if key == "contact" else values[0]

        certificates = ["\n".join(_select_lines(facts, f"ca {name}")) for facts in nodes]
        if certificates[0] and len(set(certificates)) == 1:
            account["ca"] = certificates[0]
        accounts.append((account, hidden))
    return accounts


def parse_node_settings(lines: Sequence[str]) -> Table | None:
    """Converts the ACME lines of a node's configuration to its tables, as get_acme_conf in PVE::NodeConfig reads them.

    Returns None unless they can be described completely, because a script removes the domains that are not described.
    """
    options = {}
    for line in lines:
        if match := _OPTION.fullmatch(line):
            option, properties = match.groups()
            options[option] = _parse_properties(properties)
    if not options:
        return {}

    main = options.pop("acme", {})
    account = main.get("account", acme.DEFAULT_ACCOUNT)
    domains = [domain.lower() for domain in main.get("domains", "").split(";") if domain]
    entries = [_convert_domain_entry(options[option]) for option in sorted(options)]
    if not _is_describable(account, domains, entries):
        return None

    table = {"account": account if account != acme.DEFAULT_ACCOUNT else "", "domains": domains}
    return _drop_empty({"acme": _drop_empty(table), "acmedomain": entries})


def _is_describable(account: str, domains: list[str], entries: list[Table]) -> bool:
    """Returns whether there is a domain, none is repeated, and all values are valid in a description."""
    names = domains + [entry["domain"] for entry in entries]
    if not names or len(set(names)) < len(names):
        return False

    typed_values = [(CONFIG_ID, account)]
    typed_values += [(DOMAIN, name) for name in names]
    typed_values += [(CONFIG_ID, entry["plugin"]) for entry in entries if "plugin" in entry]
    typed_values += [(ALIAS, entry["alias"]) for entry in entries if "alias" in entry]
    return all(is_valid_for_value_type(kind, value) for kind, value in typed_values)


def _parse_properties(text: str) -> dict[str, str]:
    """Parses a property string such as "web.example.org,plugin=zone", whose default key is `domain`."""
    properties = {}
    without_spaces = "".join(text.split())
    for part in without_spaces.split(","):
        key, equals, value = part.partition("=")
        if equals:
            properties[key] = value
        elif part:
            properties["domain"] = part
    return properties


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
