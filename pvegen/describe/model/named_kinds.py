"""The kinds of values by the names that `pvegen/pve/collections.toml` and `options.toml` use for them.

Those files declare keys of the description as data. A `Kind` is a value type, with its parser and its JSON Schema.
"""

import re

from pvegen.describe.model import kinds
from pvegen.describe.model import kinds_cluster as cluster
from pvegen.describe.model.characters import find_invalid_free_text_characters
from pvegen.describe.model.kinds import InvalidValue, Kind, ListOf
from pvegen.describe.model.kinds_cluster import make_formatted_string_type

# PVE_TAG_RE in PVE::JSONSchema.
_TAG = "[A-Za-z0-9_][A-Za-z0-9_+.-]*"
_DIRECTORY = "[A-Za-z0-9_][A-Za-z0-9_-]*(?:[.][A-Za-z0-9_-]+)*"
_ADDRESS = "[0-9A-Fa-f.:]+"
_ROUTE_PART = (
    f"(?:prefix={_ADDRESS}/[0-9]{{1,3}}|via={_ADDRESS}|iface=[A-Za-z][A-Za-z0-9_.-]{{1,14}}|distance=[0-9]{{1,3}})"
)
_BYTES = kinds.make_integer_value_type(-100000000000, 100000000000)
_BYTES_WITH_UNIT = make_formatted_string_type("number, or number with k, m or g, such as 100m", "-?[0-9]{1,12}[kmgKMG]")
_THROUGHPUT = Kind(
    'number, or a text with the unit k, m or g, such as "100m"',
    "integer or string",
    lambda value: (_BYTES if isinstance(value, int) else _BYTES_WITH_UNIT).parse(value),
    _BYTES.schema | _BYTES_WITH_UNIT.schema | {"type": ["integer", "string"]},
)
_KINDS = {
    "boolean": kinds.BOOLEAN, "text": cluster.TEXT, "line": cluster.LINE, "word": cluster.WORD, "id": cluster.CONFIG_ID,
    "node": kinds.NODE_NAME, "server": kinds.SERVER, "mail": cluster.MAIL, "user": cluster.USER_NAME,
    "guest": cluster.GUEST, "node:priority": cluster.NODE_PRIORITY, "replication": cluster.REPLICATION,
    "short": cluster.SHORT, "path": cluster.STORAGE_PATH, "pattern": cluster.DIRECTORY,
    "fingerprint": kinds.FINGERPRINT,
    "mac": kinds.MAC, "network": kinds.NETWORK, "domain": kinds.DOMAIN, "storage": cluster.STORAGE_ID,
    "ldap": cluster.DIRECTORY, "attribute": make_formatted_string_type("LDAP name, such as cn", "[A-Za-z0-9]+"),
    "bandwidth": kinds.make_integer_value_type(0, 1000000000, unit="KiB/s"), "throughput": _THROUGHPUT,
    "glob": make_formatted_string_type("path or shell pattern", "[ -~]{1,1000}")._replace(
        faults=find_invalid_free_text_characters
    ),
    "template": make_formatted_string_type("text that is not empty", r"[\s\S]+")._replace(faults=lambda _: []),
    "item": make_formatted_string_type("word without commas", "[A-Za-z0-9_/][A-Za-z0-9_./:@!+=-]*"),
    # A comma would end the part of a property string.
    "label": make_formatted_string_type("ASCII text without commas, semicolons and %", "[ -$&-+./0-:<-~-]{1,128}"),
    "origin": make_formatted_string_type(
        "URL, such as https://pve.example.org:8006", "https?://[A-Za-z0-9.-]+(?::[0-9]{1,5})?(?:/[A-Za-z0-9._/-]*)?"
    ),
    "tag": make_formatted_string_type("tag, such as prod", _TAG),
    "tag-color": make_formatted_string_type(
        "tag with its background and an optional text color, such as prod:ff0000:ffffff",
        f"{_TAG}(?::[0-9A-Fa-f]{{6}}){{1,2}}",
    ),
    "content-dir": make_formatted_string_type(
        "content type and subdirectory, such as backup=dumps",
        f"(?:images|rootdir|vztmpl|iso|backup|snippets|import)=/?{_DIRECTORY}(?:/{_DIRECTORY})*",
    ),
    # pve-sdn-dhcp-range in PVE::Network::SDN::SubnetPlugin.
    "address-range": make_formatted_string_type(
        "address range, such as start-address=10.1.0.100,end-address=10.1.0.199",
        f"start-address={_ADDRESS},end-address={_ADDRESS}|end-address={_ADDRESS},start-address={_ADDRESS}",
    ),
    # pve-sdn-static-route in PVE::Network::SDN::Zones::Plugin. check_sdn tests the parts.
    "route": make_formatted_string_type(
        "route, such as prefix=0.0.0.0/0,via=10.1.0.254", f"{_ROUTE_PART}(?:,{_ROUTE_PART}){{1,3}}"
    ),
    "user-attribute": make_formatted_string_type(
        "user property and LDAP attribute, such as email=mail", "[a-z]+=[A-Za-z0-9._-]+"
    ),
}  # fmt: skip


def make_decimal_value_type(low: int, high: int) -> Kind:
    """Return a value type for numbers from `low` to `high`. The result is text, as Proxmox VE stores it."""
    name, shape = f"number from {low} to {high}, such as 0.5", "-?[0-9]{1,9}(?:[.][0-9]{1,17})?"

    def parse(value: float | str) -> str:
        if not re.fullmatch(shape, str(value)) or not low <= float(value) <= high:
            raise InvalidValue("wrong_value_format", value=str(value), form=name)
        return str(value)

    schema = {"type": ["number", "string"], "minimum": low, "maximum": high, "pattern": f"^{shape}$"}
    return Kind(name, "float or integer or string", parse, schema)


def _make_number_choice_type(numbers: list[int]) -> Kind:
    name = "one of " + ", ".join(map(str, numbers))

    def parse(value: int) -> int:
        if value not in numbers:
            raise InvalidValue("number_not_among_choices", value=value, numbers=", ".join(map(str, numbers)))
        return value

    schema = {"type": "integer", "minimum": min(numbers), "maximum": max(numbers)}
    return Kind(name, "integer", parse, schema | {"anyOf": [{"const": number} for number in numbers]})


def resolve_kind(text: str) -> Kind | ListOf:
    """Return the value type that a name such as "list node" or "number 1 10" stands for.

    The forms are "list TYPE" and "many TYPE" for a list, "number 1 10" and "decimal 0 1" for a range, "numbers 1 2 4"
    and "stop|suspend" for a choice, and the names in _KINDS.
    """
    first, _, rest = text.partition(" ")
    if first in ("list", "many"):
        item = resolve_kind(rest)
        assert isinstance(item, Kind)
        return ListOf(item, at_least=1)
    if first in ("number", "decimal"):
        low, high = map(int, rest.split())
        return kinds.make_integer_value_type(low, high) if first == "number" else make_decimal_value_type(low, high)
    if first == "numbers":
        return _make_number_choice_type([int(number) for number in rest.split()])
    return _KINDS[text] if text in _KINDS else kinds.make_enum_value_type(*text.split("|"))
