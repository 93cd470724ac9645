"""The [[dataset]] table: a ZFS file system, with the properties that can be changed while it is in use."""

import re
from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.describe.model.kinds import InvalidValue, Kind
from pvegen.describe.model.node_scope import declare_nodes_key
from pvegen.pve import disks

DATASET_PATTERN = "[A-Za-z][A-Za-z0-9_.:-]*(?:/[A-Za-z0-9_][A-Za-z0-9_.:-]*)*"
DATASET_NAME = kinds.make_regex_value_type(
    "dataset name", DATASET_PATTERN, error_name="invalid_dataset_name", max_length=200
)
SIZE_UNITS = {"T": 1 << 40, "G": 1 << 30, "M": 1 << 20, "K": 1 << 10}
_SIZE = "([1-9][0-9]{0,6}) ?([KMGT])(?:iB)?"
_BLOCK_SIZES = tuple(1 << power for power in range(9, 21))


def _parse_size(value: int | str) -> int:
    """Returns the number of bytes of an integer or of a text such as "16K", or -1 for another text."""
    if isinstance(value, int):
        return value
    found = re.fullmatch(_SIZE, value)
    if not found:
        return -1
    number, unit = found.groups()
    return int(number) * SIZE_UNITS[unit]


def _parse_block_size(value: int | str) -> int:
    size = _parse_size(value)
    if size not in _BLOCK_SIZES:
        raise InvalidValue("invalid_dataset_block_size", value=value)
    return size


def _parse_block_limit(value: int | str) -> int:
    return 0 if value == 0 else _parse_block_size(value)


def _parse_quota(value: int | str) -> int | str:
    if value == "none":
        return value
    size = _parse_size(value)
    if not SIZE_UNITS["M"] <= size < 2**63:
        raise InvalidValue("invalid_dataset_quota", value=value)
    return size


_SIZE_SCHEMA = {"type": ["integer", "string"], "minimum": 0, "pattern": f"^(?:{_SIZE})$"}
_BLOCK_SIZE = Kind('power of two from 512 to "1M"', "integer or string", _parse_block_size, _SIZE_SCHEMA)
_BLOCK_LIMIT = Kind(f"0, or a {_BLOCK_SIZE.name}", "integer or string", _parse_block_limit, _SIZE_SCHEMA)
_QUOTA = Kind(
    'size such as "2T", bytes, or "none"',
    "integer or string",
    _parse_quota,
    _SIZE_SCHEMA | {"pattern": f"^(?:{_SIZE}|none)$"},
)


def _declare_property(kind: Kind, doc: str, *, example: str) -> Any:
    return declare_toml_key(kind, doc, applied_to="`zfs set`", example=example, default=None, unmanaged=True)


class Dataset(Table):
    """A ZFS file system. It is mounted below its parent, and is never destroyed."""

    name: str = declare_toml_key(
        DATASET_NAME,
        "The dataset, starting with its pool. Missing parents are created too. A pool's name means its top dataset.",
        applied_to="`zfs create`",
        example='"tank/media"',
    )
    compression: str | None = _declare_property(
        kinds.make_enum_value_type(*disks.COMPRESSIONS), "Compression algorithm for new data.", example='"lz4"'
    )
    recordsize: int | None = _declare_property(
        _BLOCK_SIZE, 'Largest block size of new files. ZFS defaults to "128K".', example='"1M"'
    )
    special_small_blocks: int | None = _declare_property(
        _BLOCK_LIMIT,
        'New blocks up to this size go to the `special` device. With "128K" and the default record size, all do.',
        example='"16K"',
    )
    quota: int | str | None = _declare_property(
        _QUOTA, "Space limit, including snapshots and children.", example='"2T"'
    )
    refquota: int | str | None = _declare_property(
        _QUOTA, "Space limit, without snapshots and children.", example='"1T"'
    )
    atime: bool | None = _declare_property(
        kinds.BOOLEAN, "Whether reading a file updates its access time.", example="false"
    )
    sync: str | None = _declare_property(
        kinds.make_enum_value_type("standard", "always", "disabled"),
        'Which writes wait for the disk. With "disabled", a power cut loses the last seconds of confirmed writes.',
        example='"standard"',
    )
    xattr: str | None = _declare_property(
        kinds.make_enum_value_type("sa", "dir", "off"),
        'Where extended attributes are stored: in the inode ("sa"), or in hidden directories.',
        example='"sa"',
    )
    acltype: str | None = _declare_property(
        kinds.make_enum_value_type("posix", "off"), "Whether files can have POSIX ACLs.", example='"posix"'
    )
    nodes: tuple[str, ...] = declare_nodes_key()


PROPERTIES = tuple(key for key in Dataset.KEYS if key not in ("name", "nodes"))
"""The keys that are ZFS properties of the same name."""
