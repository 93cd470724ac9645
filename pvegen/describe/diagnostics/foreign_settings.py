"""Recognizes settings written in the style of other programs, and translates them to description keys.

Each case has its own message, because suggesting a similar key name would only lead to another error.
In a message's values, `right` is the corrected line, and `lines` are tables to add.
"""

import ipaddress
import re
from collections.abc import Callable, Iterator
from itertools import count
from typing import Any, NamedTuple

from pvegen.describe.model.declarations import Table
from pvegen.describe.model.kinds import NIC, is_valid_for_value_type
from pvegen.document.toml import format_toml_value
from pvegen.messages.diagnostic import GlossaryTerm, VerbatimText
lazy from pvegen.messages.catalogue import escape_unprintable

_MASKS = ("netmask", "mask", "prefix", "prefixlen", "prefix_length")
_SEVERAL_NICS = ("nic", "nics", "port", "slaves", "members", "interfaces", "bond")
# Limits on what a hint repeats: the kernel's name length and a realistic bond size.
_LONGEST_NAME, _MOST_NICS = 15, 8
_NO_ADDRESS = frozenset({"dhcp", "auto", "automatic", "dynamic", "slaac", "static", "manual"})


class ForeignSetting(NamedTuple):
    """A setting that the user wrote in another program's style, such as a separate `netmask`.

    It holds the error's name, the key that was written, and the values for the error message. `meant` is the key that
    should have been written, or "" if the data has been corrected and later checks can rely on it.
    """

    error_name: str
    key: str
    meant: str
    facts: dict[str, Any]


def correct_foreign_settings(
    kind: type[Table], table: str, data: dict[str, Any], bonds: Callable[[], set[str]] = set
) -> Iterator[ForeignSetting]:
    """Yield the settings of a TOML table that are written in another program's style, such as a separate `netmask`.

    Each is replaced in `data` with its pvegen equivalent if that is unambiguous. `table` is the table name, such as
    "node.bond". `bonds` returns the bond names that are already taken.
    """
    for name in _MASKS:
        if name in data and name not in kind.KEYS:
            yield _merge_netmask_into_address(name, data)
    yield from _remove_nic_lists(kind, table, data, bonds)
    if "bond" in kind.KEYS:
        yield from _convert_bond_keys_to_tables(table, data)
    if "address_vlan" in kind.KEYS:
        yield from _remove_vlan_number(table, data)
    yield from _add_name_suffixes(kind, data)


def _remove_nic_lists(
    kind: type[Table], table: str, data: dict[str, Any], bonds: Callable[[], set[str]]
) -> Iterator[ForeignSetting]:
    """Handle `nic = ["eth0", "eth1"]`, where one interface is expected."""
    has_bonds = "nic" in kind.KEYS and "bond" in kind.KEYS
    if has_bonds:
        nic_keys = list(_SEVERAL_NICS)
    else:
        nic_keys = [name for name, key in kind.KEYS.items() if key.kind is NIC and name != "name"]

    for name in list(data):
        nics = _split_interface_names(data[name]) if name in nic_keys else []
        if nics:
            del data[name]
            yield _convert_nics_to_bond(name, "nic" if has_bonds else name, table, nics, bonds(), data)


def _convert_bond_keys_to_tables(table: str, data: dict[str, Any]) -> Iterator[ForeignSetting]:
    """Handle `bond0 = ["eth0", "eth1"]`."""
    if not isinstance(data.get("bond", []), list):
        return
    for name in [name for name in data if re.fullmatch("bond[0-9]{1,4}", name)]:
        nics = _split_interface_names(data[name])
        if not nics or not all(map(_is_nic, nics)):
            continue
        del data[name]
        data["bond"] = [*data.get("bond", []), {"name": name, "nics": nics}]

        lines = f'[[{table}.bond]]\nname = "{name}"\nnics = [{", ".join(map(format_toml_value, nics))}]'
        facts = {"found": GlossaryTerm("array"), "lines": VerbatimText(lines)}
        yield ForeignSetting("value_instead_of_table", name, "", facts)


def _remove_vlan_number(table: str, data: dict[str, Any]) -> Iterator[ForeignSetting]:
    """Handle `vlan = 10`, which can mean `address_vlan` or a VLAN interface."""
    if number := _parse_integer(data.get("vlan")):
        del data["vlan"]
        parent = format_toml_value(str(data.get("nic") or "eth0"))
        lines = VerbatimText(f"[[{table}.vlan]]\nparent = {parent}\nid = {number}")
        yield ForeignSetting("vlan_number_without_purpose", "vlan", "address_vlan", {"number": number, "lines": lines})


def _add_name_suffixes(kind: type[Table], data: dict[str, Any]) -> Iterator[ForeignSetting]:
    """Handle `bridge = "vmbr0"` in place of `bridge_name`."""
    for name, value in list(data.items()):
        if isinstance(value, str) and f"{name}_name" in kind.KEYS:
            del data[name]
            data.setdefault(f"{name}_name", value)
            line = VerbatimText(f"{name}_name = {format_toml_value(value)}")
            yield ForeignSetting("misspelled_key", name, "", {"right": line})


def convert_name_address_pairs_to_nodes(data: dict[str, Any]) -> ForeignSetting | None:
    """Convert lines such as `pve1 = "10.0.0.251/24"` to [[node]] tables, placed after any existing ones."""
    for name in ("node", "nodes", "hosts"):
        existing_nodes = [] if name == "node" else data.get("node", [])
        if not _maps_names_to_addresses(data.get(name)) or not isinstance(existing_nodes, list):
            continue
        if name == "hosts" and existing_nodes:  # these are other machines
            continue
        return _convert_table_to_nodes(name, existing_nodes, data)
    return None


def _maps_names_to_addresses(table: object) -> bool:
    if not isinstance(table, dict) or not table or "name" in table or "address" in table:
        return False
    return all(map(_is_address, table.values()))


def _convert_table_to_nodes(table_name: str, existing_nodes: list[Any], data: dict[str, Any]) -> ForeignSetting:
    existing_names = {str(node.get("name")) for node in existing_nodes if isinstance(node, dict)}
    addresses = data.pop(table_name)
    new_nodes, tables = [], []
    for name, address in addresses.items():
        if name in existing_names:
            continue
        if "/" not in address:
            address += "/24"
        new_nodes.append({"name": name, "address": address})
        tables.append(f"[[node]]\nname = {format_toml_value(name)}\naddress = {format_toml_value(address)}")
    if not new_nodes:
        return ForeignSetting("redundant_list_of_tables", table_name, "", {"header": "[[node]]", "names": []})

    data["node"] = [*existing_nodes, *new_nodes]
    facts = {"lines": VerbatimText("\n".join(tables[:_MOST_NICS])), "names": [node["name"] for node in new_nodes]}
    return ForeignSetting("several_nodes_in_one_table", table_name, "node", facts)


def _is_address(value: Any) -> bool:
    try:
        return isinstance(value, str) and bool(ipaddress.ip_interface(value))
    except ValueError:
        return False


def is_address_assignment_method(value: Any) -> bool:
    """Return whether a value names a way to get an address, such as "dhcp", instead of an address."""
    return isinstance(value, str) and value.strip().lower() in _NO_ADDRESS


def _is_nic(value: str) -> bool:
    return is_valid_for_value_type(NIC, value)


def _merge_netmask_into_address(name: str, data: dict[str, Any]) -> ForeignSetting:
    """Remove a separate netmask key from `data`, and add its prefix length to the address."""
    mask, address = data.pop(name), data.get("address")
    right = "10.0.0.251/24"
    if isinstance(address, str) and "/" not in address:
        try:
            right = ipaddress.IPv4Interface(f"{address}/{str(mask).strip('/')}").with_prefixlen
        except ValueError:
            pass
        else:
            data["address"] = right
    elif isinstance(address, str):
        right = address
    return ForeignSetting("separate_netmask", name, "", {"right": right})


def _parse_integer(value: Any) -> int | None:
    """Return a positive integer of up to four digits, which may be quoted, or None."""
    text = str(value) if isinstance(value, int | str) and not isinstance(value, bool) else ""
    return int(text) if re.fullmatch("[1-9][0-9]{0,3}", text) else None


def _split_interface_names(value: Any) -> list[str]:
    """Return the interface names in a list or in a string of several names, or else an empty list."""
    if isinstance(value, str):
        value = re.split(r"[,;\s]+", value.strip())
        return value if len(value) > 1 and all(is_valid_for_value_type(NIC, nic) for nic in value) else []
    return value if isinstance(value, list) and all(isinstance(nic, str) for nic in value) else []


def _convert_nics_to_bond(
    name: str, meant: str, table: str, nics: list[str], bonds: set[str], data: dict[str, Any]
) -> ForeignSetting:
    """Suggest a bond where the user listed several NICs but one interface is expected. `meant` is the correct key."""
    shown = ", ".join(escape_unprintable(f'"{nic[:_LONGEST_NAME]}"') for nic in nics[:_MOST_NICS])
    if len(nics) == 1:
        return ForeignSetting("list_instead_of_value", name, meant, {"right": VerbatimText(f"{meant} = {shown}")})

    bond = next(f"bond{number}" for number in count() if f"bond{number}" not in bonds)
    lines = f'[[{table.partition(".")[0]}.bond]]\nname = "{bond}"\nnics = [{shown}]'
    error_name = "nic_list_beside_nic" if meant in data else "several_nics_in_bridge"
    return ForeignSetting(
        error_name,
        name,
        meant,
        {"right": VerbatimText(f'{meant} = "{bond}"'), "lines": VerbatimText(lines), "bond": bond},
    )
