"""Recognizes settings written in the style of other programs, and translates them to description keys.

Each case has its own message, because suggesting a similar key name would only lead to another error.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Callable, Iterator
from itertools import count
from typing import Any, NamedTuple

from pvegen.describe.model.declarations import Table
from pvegen.describe.model.kinds import NIC, is_valid_for_value_type
from pvegen.document.toml import format_toml_value
from pvegen.messages.diagnostic import GlossaryTerm, VerbatimText

_MASKS = ("netmask", "mask", "prefix", "prefixlen", "prefix_length")
_SEVERAL_NICS = ("nic", "nics", "port", "slaves", "members", "interfaces", "bond")
# Limits on what a hint repeats: the kernel's name length and a realistic bond size.
_LONGEST_NAME, _MOST_NICS = 15, 8
_NO_ADDRESS = frozenset({"dhcp", "auto", "automatic", "dynamic", "slaac", "static", "manual"})


class ForeignSetting(NamedTuple):
    """A setting that the user wrote in another program's style, such as a separate `netmask`.

    It holds the error's name, the key that was written, the key that was meant, and the values for the error message.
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
    keys = kind.KEYS
    for name in [name for name in _MASKS if name in data and name not in keys]:
        yield _merge_netmask_into_address(name, data)
    has_bonds = "nic" in keys and "bond" in keys
    single = _SEVERAL_NICS if has_bonds else [name for name, key in keys.items() if key.kind is NIC and name != "name"]
    for name in [name for name in data if name in single and _split_interface_names(data[name])]:
        nics = _split_interface_names(data.pop(name))
        yield _convert_nics_to_bond(name, "nic" if has_bonds else name, table, nics, bonds(), data)
    for name in [name for name in data if "bond" in keys and re.fullmatch("bond[0-9]{1,4}", name)]:
        if (
            isinstance(data.get("bond", []), list)
            and (nics := _split_interface_names(data[name]))
            and all(map(_is_nic, nics))
        ):
            del data[name]
            data["bond"] = [*data.get("bond", []), {"name": name, "nics": nics}]
            lines = f'[[{table}.bond]]\nname = "{name}"\nnics = [{", ".join(map(format_toml_value, nics))}]'
            yield ForeignSetting(
                "value_instead_of_table", name, "", {"found": GlossaryTerm("array"), "lines": VerbatimText(lines)}
            )
    if "address_vlan" in keys and (number := _parse_integer(data.get("vlan"))):
        del data["vlan"]
        lines = f"[[{table}.vlan]]\nparent = {format_toml_value(str(data.get('nic') or 'eth0'))}\nid = {number}"
        yield ForeignSetting(
            "vlan_number_without_purpose", "vlan", "address_vlan", {"number": number, "lines": VerbatimText(lines)}
        )
    for name in [name for name, value in data.items() if isinstance(value, str) and f"{name}_name" in keys]:
        data.setdefault(f"{name}_name", value := data.pop(name))
        yield ForeignSetting(
            "misspelled_key", name, "", {"right": VerbatimText(f"{name}_name = {format_toml_value(value)}")}
        )


def convert_name_address_pairs_to_nodes(data: dict[str, Any]) -> ForeignSetting | None:
    """Convert lines such as `pve1 = "10.0.0.251/24"` to [[node]] tables, placed after any existing ones."""
    there = data.get("node", [])
    for name in ("node", "nodes", "hosts"):
        table = data.get(name)
        if not isinstance(table, dict) or not table or not all(map(_is_address, table.values())):
            continue
        if set(table) & {"name", "address"}:
            continue
        if name != "node" and (not isinstance(there, list) or (name == "hosts" and there)):
            continue
        del data[name]
        known = {one.get("name") for one in there if isinstance(one, dict)} if name != "node" else set()
        addresses = {
            node: address if "/" in address else f"{address}/24" for node, address in table.items() if node not in known
        }
        if not addresses:
            return ForeignSetting("redundant_list_of_tables", name, "", {"header": "[[node]]", "names": []})
        nodes = [{"name": node, "address": address} for node, address in addresses.items()]
        lines = [
            f"[[node]]\nname = {format_toml_value(one['name'])}\naddress = {format_toml_value(one['address'])}"
            for one in nodes
        ]
        data["node"] = [*(there if name != "node" else []), *nodes]
        return ForeignSetting(
            "several_nodes_in_one_table",
            name,
            "node",
            {"lines": VerbatimText("\n".join(lines[:_MOST_NICS])), "names": list(addresses)},
        )
    return None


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
    from pvegen.messages.catalogue import escape_unprintable

    shown = ", ".join(escape_unprintable(f'"{nic[:_LONGEST_NAME]}"') for nic in nics[:_MOST_NICS])
    if len(nics) == 1:
        return ForeignSetting("list_instead_of_value", name, meant, {"right": VerbatimText(f"{meant} = {shown}")})
    bond = next(bond for number in count() if (bond := f"bond{number}") not in bonds)
    lines = f'[[{table.partition(".")[0]}.bond]]\nname = "{bond}"\nnics = [{shown}]'
    error_name = "nic_list_beside_nic" if meant in data else "several_nics_in_bridge"
    return ForeignSetting(
        error_name,
        name,
        meant,
        {"right": VerbatimText(f'{meant} = "{bond}"'), "lines": VerbatimText(lines), "bond": bond},
    )
