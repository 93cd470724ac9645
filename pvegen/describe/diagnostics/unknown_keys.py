"""Explains unknown keys, and finds the key that was probably meant.

`kind` is the model class of the table at `path`, and `name` is the unknown key in it. A key's `kind` is such a class if
the key holds a table. A home is another table that has a key of that name. A `Fault` is an error's name with the values
for its message, of which `right` is the corrected line.
"""

from typing import Any

from pvegen.describe.diagnostics import suggestions
from pvegen.describe.diagnostics.examples import could_accept_value, parse_bool, suggest_key_value_line
from pvegen.describe.diagnostics.proxmox_keys import (
    diagnose_proxmox_option,
    find_key_for_proxmox_option,
    is_proxmox_option,
)
from pvegen.describe.diagnostics.related_keys import get_table_name, is_likely_home, list_synonyms
from pvegen.describe.diagnostics.typos import find_misspelt_key, find_variant
from pvegen.describe.diagnostics.unsupported_keys import diagnose_unsupported_key
from pvegen.describe.model import characters
from pvegen.describe.model.characters import Fault
from pvegen.describe.model.declarations import Key, Table
from pvegen.describe.model.description import Cluster, Description
from pvegen.describe.model.kinds import MapOf
from pvegen.describe.model.lookup import SEVERAL, find_tables_with_key, format_table_name
from pvegen.describe.model.placeholders import AGAIN
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.document.toml import format_toml_value, get_toml_type_name
from pvegen.messages.diagnostic import GlossaryTerm, VerbatimText
from pvegen.targets import Targets

# The maximum number of tables that a message lists.
_MAX_TABLES_LISTED = 4

# Whether the value true of each key turns something on.
_SWITCHES = {"enable": True, "enabled": True, "disable": False, "disabled": False}

# The prefixes of Open vSwitch keys and values (PVE/Network/Interfaces.pm: ovs_ports, OVSBridge).
_OPEN_VSWITCH = ("ovs", "openvswitch", "open_vswitch")

# Names of secrets, for which no other key is suggested.
SECRET_KEYS = frozenset({
    "bind_password", "client_key", "client_secret", "encryption_key", "pass", "passphrase", "passwd", "password", "pwd",
    "root_password", "secret",
})  # fmt: skip


def _is_table(value: object) -> bool:
    """Return whether a TOML value is a table or an array of tables."""
    return get_toml_type_name(value) in ("table", "tables")


def _suggest_dotted_key_line(table: dict[str, Any]) -> VerbatimText | None:
    """Return the plain line for a redundant dotted key, such as cluster.domain = "example.org" in [cluster]."""
    if len(table) != 1:
        return None
    name, value = next(iter(table.items()))
    if not isinstance(value, str) or not value.isprintable():
        return None
    return VerbatimText(f"{name} = {format_toml_value(value)}")


def _header_to_path(header: str) -> Path:
    """Return the path of the table with this header. For an array of tables, return that of its first item."""
    if isinstance(header, GlossaryTerm):  # the top of the file
        return ()
    path = tuple(header.strip("[]").split("."))
    return (*path, 0) if header.startswith("[[") else path


def _diagnose_opposite_switch(kind: type[Table], name: str, data: dict[str, Any]) -> Fault | None:
    """Return the error for `enable` in a table that has `disable`, or the reverse, with the inverted value."""
    turns_on, value = _SWITCHES.get(name.lower()), parse_bool(data[name])
    key = next((key for key in _SWITCHES if key in kind.KEYS), None)
    if turns_on is None or value is None or key is None or key in data or _SWITCHES[key] == turns_on:
        return None
    return Fault("misspelled_key", {"right": VerbatimText(f"{key} = {format_toml_value(not value)}")})


class UnknownKeyExplainer:
    """Builds the errors and "did you mean" hints for unknown keys in one description file.

    `data` is the file's parsed TOML.
    """

    def __init__(self, data: dict[str, Any], targets: Targets) -> None:
        self._data = data
        self._targets = targets

    def explain_key(
        self, kind: type[Table], path: Path, name: str, data: dict[str, Any]
    ) -> tuple[list[Fault], str | None]:
        """Return the errors for the unknown key `name` in the table `data`, and the key that was meant, if known."""
        value = data[name]
        if not name:
            return [Fault("empty_key_name", {})], None
        secret_keys = {spell_key(key) for key in (*SECRET_KEYS, *getattr(kind, "SECRETS", ()))}
        if spell_key(name.lower()) in secret_keys:
            return [Fault("password_in_description", {})], None
        if any(isinstance(word, str) and word.lower().startswith(_OPEN_VSWITCH) for word in (name, value)):
            return [Fault("open_vswitch_unsupported", {"name": name})], None
        if faults := characters.find_invalid_characters(name):
            latin_name = characters.replace_lookalike_letters(name)
            return faults, (latin_name if latin_name in kind.KEYS else None)

        if renamed := find_key_for_proxmox_option(kind, path, name, value):
            is_free = renamed not in data
            misspelt, meant = self._diagnose_misspelt_key(kind.KEYS[renamed], (*path, renamed), value, is_free)
            return [misspelt], meant
        if fault := diagnose_proxmox_option(kind, path, name, value, self._data):
            return [fault], next(iter(fault.facts.get("keys", ())), None)

        fault = (
            diagnose_unsupported_key(kind, path, name, value, self._data)
            or self._diagnose_list_instead_of_tables(kind, path, name, value)
            or _diagnose_opposite_switch(kind, name, data)
        )
        if fault:
            return [fault], None

        fault, meant = self._diagnose_similar_key(kind, path, name, data)
        if fault is None:
            valid_keys = [spell_key(key) for key in kind.KEYS]
            fault = Fault("unknown_key", {"known": valid_keys, "table": format_table_name(path) or "cluster"})
        return [fault], meant

    def _diagnose_list_instead_of_tables(self, kind: type[Table], path: Path, name: str, value: Any) -> Fault | None:
        """Return an error if a key lists objects that need their own tables, such as nodes or storages."""
        if _is_table(value):
            return None

        top_key = Description.KEYS.get(name)
        is_general = format_table_name(path) in ("cluster", "network", "node")
        if is_general and top_key and isinstance(top_key.kind, type) and not top_key.many and name not in self._data:
            if value is False:
                return Fault("unsupported_key", {"advice": GlossaryTerm("no_table")})
            lines = suggestions.suggest_tables_for_value(top_key, (name,), value, self._data)
            return Fault("value_instead_of_table", {"found": GlossaryTerm(get_toml_type_name(value)), "lines": lines})

        if path and kind is not Cluster:
            return None
        table = next((form for form in (name, name.removesuffix("s")) if form in SEVERAL), None)
        if table is None:
            return None
        entries = self._data.get(table)
        if isinstance(entries, list) and entries:
            return Fault("redundant_list_of_tables", {"header": f"[[{table}]]"})
        lines = suggestions.suggest_tables_for_value(Description.KEYS[table], (table,), value, self._data)
        return Fault("list_instead_of_tables", {"header": f"[[{table}]]", "lines": lines})

    def _suggest_replacement_line(self, key: Key, path: Path, name: str, value: Any) -> VerbatimText:
        """Return the key/value line or table header that should replace an unknown key."""
        if isinstance(key.kind, type):
            header = format_table_name((*path, name))
            return VerbatimText(f"[[{header}]]" if key.many else f"[{header}]")
        return VerbatimText(suggest_key_value_line(key, (*path, name), value, self._data))

    def _diagnose_similar_key(
        self, kind: type[Table], path: Path, name: str, data: dict[str, Any]
    ) -> tuple[Fault | None, str | None]:
        """Look for the key that an unknown name stands for, in the same TOML table or in a related one.

        Return (the error, the key that was probably meant). Either can be None.
        """
        table, value = format_table_name(path).lstrip(AGAIN), data[name]
        is_table = _is_table(value)
        synonyms = list_synonyms(kind, table, name, is_table=is_table)
        local_synonym = next((key for key in synonyms if key in kind.KEYS), None)
        synonym = local_synonym or next(iter(synonyms), None)
        if synonym == "target":  # suggest this key only if the value resembles a target
            similar_target = suggestions.suggest_target(str(value), self._targets)
            if not similar_target:
                return None, None
            value = similar_target["nearest"]

        # In this table, prefer a key that is still unset. A typo of a key that is set is less likely than a home.
        misspelt = self._find_misspelt_key(kind, name, value, is_known=synonym is not None)
        unset_keys = [key for key in (local_synonym, misspelt) if key and key not in data]
        nearest = unset_keys[0] if unset_keys else local_synonym
        homes = self._list_homes(table, name, value)
        if nearest is None and not homes:
            nearest = misspelt
        if nearest is not None:
            return self._diagnose_misspelt_key(kind.KEYS[nearest], (*path, nearest), value, nearest not in data)

        if is_table:
            if diagnosis := self._diagnose_misplaced_table(kind, path, name, value):
                return diagnosis
        elif homes:
            return Fault("key_in_wrong_table", {"homes": [header for header, _ in homes]}), None
        if synonym:
            return self._diagnose_synonym_in_other_table(table, synonym, value), None
        return None, None

    def _diagnose_synonym_in_other_table(self, table: str, synonym: str, value: Any) -> Fault | None:
        homes = self._list_homes(table, synonym, value)
        if not homes:
            return None
        header, key = homes[0]
        line = self._suggest_replacement_line(key, _header_to_path(header), synonym, value)
        headers = [home for home, _ in homes]
        return Fault("synonym_of_key_in_other_table", {"nearest": synonym, "homes": headers, "right": line})

    def _find_misspelt_key(self, kind: type[Table], name: str, value: Any, *, is_known: bool) -> str | None:
        """Return the table's key that the name misspells. A name with a meaning of its own is no typo."""
        is_table = _is_table(value)
        is_known = is_known or bool(find_tables_with_key(name.lower())) or is_proxmox_option(name)
        if variant := find_variant(name, kind.KEYS):
            return variant if not is_known or could_accept_value(kind.KEYS[variant], value, self._data) else None
        if _SWITCHES.get(name.lower()) is not None:
            return next((key for key in kind.KEYS if _SWITCHES.get(key) == _SWITCHES[name.lower()]), None)
        # Never suggest a table for a value, or a value for a table.
        alike = [key for key, declared in kind.KEYS.items() if isinstance(declared.kind, type | MapOf) == is_table]
        return None if is_known else find_misspelt_key(name, alike)

    def _list_homes(self, table: str, name: str, value: Any) -> list[tuple[str, Key]]:
        """Return the header and the declaration for each related table in which the key could have this value."""
        is_table = _is_table(value)
        return [
            (header, key)
            for header, key in find_tables_with_key(name)
            if isinstance(key.kind, type) == is_table
            and is_likely_home(table, get_table_name(header), name)
            and could_accept_value(key, value, self._data)
        ][:_MAX_TABLES_LISTED]

    def _diagnose_key_written_as_table(self, name: str, value: dict[str, Any]) -> Fault | None:
        """Return an error if a key was written as a table, such as [timezone]."""
        homes = [home for home in find_tables_with_key(name) if is_likely_home("", get_table_name(home[0]), name)]
        if not homes:
            return None
        header, key = homes[0]
        table = self._data.get(header.strip("[]"))
        if isinstance(table, dict) and name in table:
            return Fault("redundant_list_of_tables", {"header": header})
        only_value = next(iter(value.values())) if len(value) == 1 else None
        return Fault(
            "table_instead_of_key",
            {"home": header, "right": self._suggest_replacement_line(key, _header_to_path(header), name, only_value)},
        )

    def _diagnose_misspelt_key(self, key: Key, path: Path, value: Any, is_free: bool) -> tuple[Fault, str | None]:
        """Return the error for a misspelled key.

        `path` is the correct key. `is_free` is false if the correct key is already set.
        """
        nearest = str(path[-1])
        if not is_free and not key.many:
            return Fault("unknown_key_beside_similar_key", {"nearest": spell_key(nearest)}), nearest
        if isinstance(key.kind, type) and not _is_table(value):
            lines = suggestions.suggest_tables_for_value(key, path, value, self._data)
            type_name = GlossaryTerm(get_toml_type_name(value))
            return Fault("value_instead_of_table", {"found": type_name, "lines": lines}), None
        line = self._suggest_replacement_line(key, path[:-1], nearest, value)
        return Fault("misspelled_key", {"right": line}), nearest

    def _diagnose_misplaced_table(
        self, kind: type[Table], path: Path, name: str, value: Any
    ) -> tuple[Fault, str | None] | None:
        """Return the error for a table whose header has too many or too few parts, or that should be a key."""
        parents = [header for header, key in find_tables_with_key(name) if isinstance(key.kind, type)]
        if not parents:
            fault = self._diagnose_key_written_as_table(name, value) if isinstance(value, dict) and not path else None
            return (fault, None) if fault else None

        if path == (name,) and isinstance(value, dict) and (line := _suggest_dotted_key_line(value)):
            return Fault("misspelled_key", {"right": line}), next((key for key in value if key in kind.KEYS), None)
        if name in Description.KEYS:
            header = f"[[{name}]]" if Description.KEYS[name].many else f"[{name}]"
            return Fault("top_level_table_nested", {"header": header}), None
        if kind is Description:
            headers = [f"[[{parent.strip('[]')}.{name}]]" for parent in parents]
            return Fault("nested_table_without_parent", {"headers": headers}), None

        homes = self._list_homes(format_table_name(path), name, value)
        return (Fault("key_in_wrong_table", {"homes": [header for header, _ in homes]}), None) if homes else None
