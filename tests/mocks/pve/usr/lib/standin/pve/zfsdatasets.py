"""The program zfs of version 2.3, for the file systems in the pools of `localdisks`. Nothing is really mounted.

tests/contracts/in_sandbox/test_disks.py compares it with the real program.
"""

import json
from pathlib import Path

from .settings import die

DATASETS = Path("/var/lib/standin/zfs-datasets")
"""{name: {property: value}}, with the properties that are set on the dataset itself."""
_INHERITED = {
    "compression": "on", "recordsize": "131072", "special_small_blocks": "0", "atime": "on", "sync": "standard",
    "xattr": "on", "acltype": "off",
}  # fmt: skip
_NOT_INHERITED = {"quota": "0", "refquota": "0", "canmount": "on", "encryption": "off"}
_READ_ONLY = {"type": "filesystem", "mounted": "yes", "available": str(10 << 30), "used": "0"}
_ALIASES = {"posixacl": "posix", "sa": "on", "none": "0"}


def _read_datasets() -> dict[str, dict[str, str]]:
    return dict(json.loads(DATASETS.read_text())) if DATASETS.exists() else {}


def store_properties(name: str, properties: dict[str, str]) -> None:
    """Sets properties of a dataset, which is created if necessary."""
    datasets = _read_datasets()
    datasets.setdefault(name, {}).update({key: _ALIASES.get(value, value) for key, value in properties.items()})
    DATASETS.write_text(json.dumps(datasets))


def _get_own_properties(name: str) -> dict[str, str]:
    if name not in (datasets := _read_datasets()):
        die(f"cannot open '{name}': dataset does not exist\n", 1)
    return datasets[name]


def _get_property(name: str, key: str) -> tuple[str, str]:
    """Returns the value and its source (zfs_prop_get in libzfs_dataset.c)."""
    if key in (own := _get_own_properties(name)):
        return own[key], "local"
    if key in _READ_ONLY:
        return _READ_ONLY[key], "-"
    if key not in _INHERITED:
        return (_NOT_INHERITED | {"mountpoint": f"/{name}"})[key], "default"
    while name := name.rpartition("/")[0]:
        if key in (inherited := _get_own_properties(name)):
            return inherited[key], f"inherited from {name}"
    return _INHERITED[key], "default"


def zfs(words: list[str]) -> None:
    name = words[-1]
    settings = dict(word.split("=") for word in words if "=" in word)
    if words == ["list", "-H", "-o", "name", "-t", "filesystem,volume"]:
        print(*(f"{dataset}\n" for dataset in sorted(_read_datasets())), sep="", end="")
    elif words[0] == "list":
        _get_own_properties(name)
        print(name)
    elif words[0] == "create":
        if name in _read_datasets() or name.rpartition("/")[0] not in _read_datasets():
            die(f"cannot create '{name}'\n", 1)
        store_properties(name, settings)
    elif words[0] == "set":
        _get_own_properties(name)
        store_properties(name, settings)
    else:
        assert words[0] == "get", words
        for key in _get_own_properties(name) if "-s" in words else words[-2].split(","):
            value, source = _get_property(name, key)
            row = {"property": key, "value": value, "source": source}
            print(*(row[column] for column in words[-3].split(",")), sep="\t")
