"""Explains unknown keys, and finds the key that was probably meant."""

from __future__ import annotations

from typing import Any

from pvegen.describe.diagnostics import suggestions
from pvegen.describe.diagnostics.examples import could_accept_value, suggest_key_value_line
from pvegen.describe.diagnostics.proxmox_keys import diagnose_proxmox_option, find_key_for_proxmox_option
from pvegen.describe.diagnostics.unsupported_keys import diagnose_unsupported_key
from pvegen.describe.document.source import Path
from pvegen.describe.document.toml import format_toml_value, get_toml_type_name
from pvegen.describe.model import characters
from pvegen.describe.model.characters import Fault
from pvegen.describe.model.declarations import Key, Table
from pvegen.describe.model.description import Cluster, Description
from pvegen.describe.model.lookup import SEVERAL, find_tables_with_key, format_table_name
from pvegen.diagnostic import GlossaryTerm, VerbatimText
from pvegen.pve.collections import load_cluster_object_kinds
from pvegen.targets import Targets

# Finding the closest name is slow, so only this many unknown keys get a suggestion.
_MAX_SUGGESTIONS = 100
_LONGEST_NAME = 60
# Keys with this similarity are treated as typos, even if the word is a valid key of another table.
_TYPO_SIMILARITY = 0.8
# The maximum number of tables that a message lists.
_MAX_TABLES_LISTED = 4

# Maps names used by other programs to description keys. The first key that the table has is suggested.
_KEY_SYNONYMS = {
    "addr": "address", "bond-slaves": "nics", "bridge-ports": "nic", "bridge-vids": "vlans",
    "bridge-vlan-aware": "vlan_aware", "bridge_ports": "nic", "cidr": "address", "cron": "time", "dev": "nic",
    "device": "nic", "distribution": "target", "distro": "target", "dns": "nameservers",
    "dns-nameservers": "nameservers", "dns-search": "search", "dns_servers": "nameservers", "dst": "to",
    "fqdn": "name", "frequency": "every", "gw": "gateway", "host": "name address server",
    "hostname": "name address server", "hwaddr": "mac", "iface": "nic", "interface": "nic", "interval": "every",
    "ip": "address", "ip6": "address6", "ipaddr": "address", "ipv4": "address", "ipv6": "address6",
    "mac_address": "mac", "members": "nics", "name": "id", "nat": "masquerade", "nexthop": "via", "ntp": "servers",
    "os": "target", "permitrootlogin": "root_login", "ports": "port allow", "release": "target",
    "repository": "proxmox", "resolver": "nameservers", "router": "via", "schedule": "time every", "slaves": "nics",
    "system": "target", "tag": "id", "tz": "timezone", "version": "target format", "vid": "id", "zone": "timezone",
}  # fmt: skip
# Maps names used by other programs to description tables.
_TABLE_SYNONYMS = {"dns": "network", "ntp": "time", "hosts": "node", "servers": "node"}

# The prefixes of Open vSwitch keys and values (PVE/Network/Interfaces.pm: ovs_ports, OVSBridge).
_OPEN_VSWITCH = ("ovs", "openvswitch", "open_vswitch")

# Names of secrets, for which no other key is suggested.
SECRET_KEYS = frozenset({
    "bind_password", "client_key", "client_secret", "encryption_key", "pass", "passphrase", "passwd", "password", "pwd",
    "root_password", "secret",
})  # fmt: skip


def _suggest_dotted_key_line(table: dict[str, Any]) -> VerbatimText | None:
    """Return the plain line for a redundant dotted key, such as cluster.domain = "example.org" in [cluster]."""
    if len(table) != 1:
        return None
    name, value = next(iter(table.items()))
    return (
        VerbatimText(f"{name} = {format_toml_value(value)}") if isinstance(value, str) and value.isprintable() else None
    )


def _header_to_path(header: str) -> Path:
    """Return the path of the table with this header. For an array of tables, return that of its first item."""
    if isinstance(header, GlossaryTerm):
        return ()
    return (*header.strip("[]").split("."), *([0] if header.startswith("[[") else []))


def _is_cluster_table_array(path: Path) -> bool:
    """Return whether a path is in a cluster-wide array of tables, such as storages or users."""
    top = str(path[0]) if path else ""
    is_list = top in SEVERAL - {"node", "link"}
    return is_list or any(name.startswith(f"{top}.") for name in load_cluster_object_kinds())


class UnknownKeyExplainer:
    """Builds the errors and "did you mean" hints for unknown keys in one description file.

    `data` is the file's parsed TOML. The number of suggestions per file is limited.
    """

    def __init__(self, data: dict[str, Any], targets: Targets) -> None:
        self._suggestions = 0
        self._data = data
        self._targets = targets

    def explain_key(
        self, kind: type[Table], path: Path, name: str, data: dict[str, Any]
    ) -> tuple[list[Fault], str | None]:
        """Return the errors for the unknown key `name` in the table `data`, and the key that was meant, if known."""
        if not name or name.lower() in (*SECRET_KEYS, *getattr(kind, "SECRETS", ())):
            return [Fault("PVE134" if name else "PVE133", {})], None
        if any(isinstance(word, str) and word.lower().startswith(_OPEN_VSWITCH) for word in (name, data[name])):
            return [Fault("PVE357", {"name": name})], None
        if wrong := characters.find_invalid_characters(name):
            likely = characters.replace_lookalike_letters(name)
            return wrong, likely if likely in kind.KEYS else None
        if renamed := find_key_for_proxmox_option(kind, path, name):
            misspelt, meant = self._diagnose_misspelt_key(
                kind.KEYS[renamed], (*path, renamed), data[name], renamed not in data
            )
            return [misspelt], meant
        if fault := diagnose_proxmox_option(kind, path, name, data[name], self._data):
            return [fault], next(iter(fault.facts.get("keys", ())), None)
        if fault := diagnose_unsupported_key(
            path, name, data[name], self._data
        ) or self._diagnose_list_instead_of_tables(kind, path, name, data[name]):
            return [fault], None
        fault, meant = self._diagnose_similar_key(kind, path, name, data)
        return [
            fault or Fault("PVE103", {"known": list(kind.KEYS), "table": format_table_name(path) or "cluster"})
        ], meant

    def _diagnose_list_instead_of_tables(self, kind: type[Table], path: Path, name: str, value: Any) -> Fault | None:
        """Return an error if a key lists objects that need their own tables, such as nodes or storages."""
        if get_toml_type_name(value) in ("table", "tables"):
            return None
        known = Description.KEYS.get(name)
        if path and known and isinstance(known.kind, type) and not known.many and name not in self._data:
            if value is False:
                return Fault("PVE152", {"advice": GlossaryTerm("no_table")})
            lines = suggestions.suggest_tables_for_value(known, (name,), value, self._data)
            return Fault("PVE105", {"found": GlossaryTerm(get_toml_type_name(value)), "lines": lines})
        if path and kind is not Cluster:
            return None
        table = next((one for one in (name, name.removesuffix("s")) if one in SEVERAL), None)
        if table is None:
            return None
        there = self._data.get(table)
        if isinstance(there, list) and there:
            return Fault("PVE148", {"header": f"[[{table}]]"})
        lines = suggestions.suggest_tables_for_value(Description.KEYS[table], (table,), value, self._data)
        return Fault("PVE147", {"header": f"[[{table}]]", "lines": lines})

    def _suggest_replacement_line(self, key: Key, path: Path, name: str, value: Any) -> VerbatimText:
        """Return the key/value line or table header that should replace an unknown key."""
        if isinstance(key.kind, type):
            header = format_table_name((*path, name))
            return VerbatimText(f"[[{header}]]" if key.many else f"[{header}]")
        return VerbatimText(suggest_key_value_line(key, (*path, name), value, self._data))

    def _diagnose_similar_key(
        self, kind: type[Table], path: Path, name: str, data: dict[str, Any]
    ) -> tuple[Fault | None, str | None]:
        """Look for a valid key that resembles an unknown key, in the same TOML table or in another.

        Return (the error, the key that was probably meant). Either can be None.
        """
        value = data[name]
        # Never suggest a table for a value, or a value for a table.
        is_table = get_toml_type_name(value) in ("table", "tables")
        synonyms = (_TABLE_SYNONYMS if is_table else _KEY_SYNONYMS).get(name.lower(), "").split()
        synonym = next((key for key in synonyms if key in kind.KEYS), synonyms[0] if synonyms else None)
        if synonym == "target":  # suggest this key only if the value resembles a target
            if not (system := suggestions.suggest_target(str(value), self._targets)):
                return None, None
            value = system["nearest"]
        elsewhere = [header for header, key in find_tables_with_key(name) if isinstance(key.kind, type) == is_table]
        if synonym:
            # Prefer the nodes' own network to SDN tables with the same key.
            elsewhere = [header for header in elsewhere if header.strip("[]") not in load_cluster_object_kinds()]
        free = [key for key in kind.KEYS if key not in data]
        nearest = synonym if synonym in free else self._find_nearest_name(name, free, _TYPO_SIMILARITY)
        if nearest is None and synonym in kind.KEYS:
            nearest = synonym
        if nearest is None and not elsewhere and not synonym:
            if isinstance(value, dict) and (fault := self._diagnose_key_written_as_table(name, value)):
                return fault, None
            alike = [key for key, known in kind.KEYS.items() if isinstance(known.kind, type) == is_table]
            nearest = self._find_nearest_name(name, alike)
        if nearest is not None:
            return self._diagnose_misspelt_key(kind.KEYS[nearest], (*path, nearest), value, nearest in free)
        if elsewhere:
            return self._diagnose_misplaced_key(kind, path, name, value, elsewhere)
        if synonym and (
            found := [home for home in find_tables_with_key(synonym) if isinstance(home[1].kind, type) == is_table]
        ):
            header, key = found[0]
            there = _header_to_path(header)
            near = [
                home
                for home, _ in found
                if _is_cluster_table_array(path) or not _is_cluster_table_array(_header_to_path(home))
            ] or [header]
            facts = {"nearest": synonym, "homes": near[:_MAX_TABLES_LISTED]}
            return Fault("PVE136", {**facts, "right": self._suggest_replacement_line(key, there, synonym, value)}), None
        return None, None

    def _diagnose_key_written_as_table(self, name: str, value: dict[str, Any]) -> Fault | None:
        """Return an error if a key was written as a table, such as [timezone]."""
        if not (found := find_tables_with_key(name)):
            return None
        header, key = found[0]
        table = self._data.get(header.strip("[]"))
        if isinstance(table, dict) and name in table:
            return Fault("PVE148", {"header": header})
        stated = next(iter(value.values())) if len(value) == 1 else None
        return Fault(
            "PVE154",
            {"home": header, "right": self._suggest_replacement_line(key, _header_to_path(header), name, stated)},
        )

    def _diagnose_misspelt_key(self, key: Key, path: Path, value: Any, is_free: bool) -> tuple[Fault, str | None]:
        """Return the error for a misspelled key.

        `path` is the correct key. `is_free` is false if the correct key is already set.
        """
        nearest = str(path[-1])
        if not is_free and not key.many:
            return Fault("PVE135", {"nearest": nearest}), nearest
        if isinstance(key.kind, type) and get_toml_type_name(value) not in ("table", "tables"):
            lines = suggestions.suggest_tables_for_value(key, path, value, self._data)
            return Fault("PVE105", {"found": GlossaryTerm(get_toml_type_name(value)), "lines": lines}), None
        return Fault("PVE101", {"right": self._suggest_replacement_line(key, path[:-1], nearest, value)}), nearest

    def _diagnose_misplaced_key(
        self, kind: type[Table], path: Path, name: str, value: Any, elsewhere: list[str]
    ) -> tuple[Fault, str | None]:
        """Return the error for a key in the wrong TOML table. `elsewhere` lists the tables that accept the key."""
        if get_toml_type_name(value) in ("table", "tables"):
            if path == (name,) and isinstance(value, dict) and (line := _suggest_dotted_key_line(value)):
                return Fault("PVE101", {"right": line}), next((key for key in value if key in kind.KEYS), None)
            if name in Description.KEYS:
                return Fault("PVE139", {"header": f"[[{name}]]" if Description.KEYS[name].many else f"[{name}]"}), None
            if kind is Description:
                return Fault("PVE140", {"headers": [f"[[{header.strip('[]')}.{name}]]" for header in elsewhere]}), None
        accepting = [
            header
            for header, key in find_tables_with_key(name)
            if header in elsewhere and could_accept_value(key, value, self._data)
        ]
        near = [
            header
            for header in accepting or elsewhere
            if _is_cluster_table_array(path) or not _is_cluster_table_array(_header_to_path(header))
        ]
        if near:
            return Fault("PVE102", {"homes": near[:_MAX_TABLES_LISTED]}), None
        return Fault("PVE155", {"homes": elsewhere[:_MAX_TABLES_LISTED], "known": list(kind.KEYS)}), None

    def _find_nearest_name(self, name: str, known: list[str], likeness: float = 0.6) -> str | None:
        self._suggestions += 1
        if self._suggestions > _MAX_SUGGESTIONS or len(name) > _LONGEST_NAME:
            return None
        from pvegen.spelling import find_closest_match

        return find_closest_match(name, known, likeness)
