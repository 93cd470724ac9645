"""Mock of pvesm, which manages the storages in /etc/pve/storage.cfg (facts-cluster 2, facts-tried 3 and 4).

`Sandbox.fail("storage-ID")` takes the server or disk of a storage offline.
"""

import os
from pathlib import Path

from . import command, nfs, removal, sections
from .settings import Failure, complain, die, failing, nodename, say, setting, version

FILE = "storage.cfg"
USAGE = "pvesm <COMMAND> [ARGS] [OPTIONS]"
FIXED = {
    "dir": ["path"], "lvm": ["vgname"], "lvmthin": ["vgname", "thinpool"], "zfspool": ["pool"],
    "nfs": ["server", "export"], "cifs": ["server", "share"], "iscsi": ["portal", "target"], "rbd": [], "cephfs": [],
    "pbs": ["server", "datastore"], "btrfs": ["path"],
}  # fmt: skip
MORE = {
    "dir": ["is_mountpoint", "shared"], "lvm": ["shared", "saferemove"], "zfspool": ["sparse", "blocksize"],
    "nfs": ["options"], "cifs": ["username", "domain", "smbversion", "subdir", "options"],
    "rbd": ["pool", "monhost", "username", "krbd", "namespace", "data-pool"],
    "cephfs": ["monhost", "username", "subdir", "fuse", "fs-name"], "btrfs": ["is_mountpoint", "shared", "nocow"],
    "pbs": ["username", "fingerprint", "port", "namespace"],
}  # fmt: skip
CONTENT = dict.fromkeys(("lvm", "nfs", "cifs", "rbd", "iscsi"), "images") | {"pbs": "backup", "cephfs": "backup"}
# From "bwlimit" on, the mock only stores the options, and does not check that the type has them.
COMMON = [
    "content", "nodes", "disable", "prune-backups", "maxfiles", "bwlimit", "content-dirs", "create-base-path",
    "create-subdirs", "format", "max-protected-backups", "mountpoint", "preallocation", "saferemove-stepsize",
    "saferemove_throughput", "snapshot-as-volume-chain", "tagged_only", "on-volume-remove",
]  # fmt: skip
SECRETS = frozenset({"password"})


def main(words: list[str]) -> None:
    """Runs one pvesm command."""
    calls = {"add": _add, "set": _set, "remove": _remove, "status": _status, "list": _list}
    if not words or words[0] not in calls:
        die(f"ERROR: unknown command\n{USAGE}\n")
    calls[words[0]](words[1:])


def _read_storages() -> dict[str, sections.Section]:
    """Returns all storages. PVE always adds `local`, and fills in the defaults that the file omits."""
    found = sections.read(command.content(FILE))
    for section in found.values():
        section.setdefault("content", CONTENT.get(section[""], "images,rootdir"))
    return {"local": _make_default_local()} | found


def _make_default_local() -> sections.Section:
    """Returns the storage `local` of a node whose file lacks it (PVE::Storage::Plugin, parse_config)."""
    pve = version(setting("pve-version", "8.4.1"))
    content = "images,rootdir,vztmpl,iso" + ",snippets" * (pve >= (5, 4)) + ",backup" * (pve >= (7,))
    retention = {"prune-backups": "keep-all=1"} if pve >= (7,) else {"maxfiles": "0"}
    return {"": "dir", "path": "/var/lib/vz", "content": content} | retention


def _write(found: dict[str, sections.Section]) -> None:
    command.store(FILE, sections.format_sections(found, "storage", command.CHANCE))


def _add(words: list[str]) -> None:
    kind = words[0] if words else ""
    if kind not in FIXED:
        die(
            f"400 Parameter verification failed.\ntype: value '{kind}' does not have a value in the enumeration\n{USAGE}\n"
        )
    known = {*FIXED[kind], *MORE.get(kind, []), *COMMON, *(SECRETS if kind in ("cifs", "pbs") else []), "keyring"}
    (_, name), found = command.options(words, known, USAGE, SECRETS)
    for needed in FIXED[kind]:
        if needed not in found:
            die(f"400 Parameter verification failed.\n{needed}: property is missing and it is not optional\n")
    validate_retention(found)
    password = command.secret_line() if found.pop("password", None) == "" else None
    # PVE::CephConfig::ceph_create_keyfile.
    keyring = Path(found.pop("keyring")).read_text() if "keyring" in found else None
    with command.lock_file("storage_cfg", "create storage failed: "):
        storages = _read_storages()
        if name in storages and name in sections.read(command.content(FILE)):
            die(f"create storage failed: storage ID '{name}' already defined\n")
        section = {"": kind} | {key: value for key, value in found.items() if value != ""}
        if kind in ("nfs", "cifs"):
            section["path"] = f"/mnt/pve/{name}"
        _activate(name, section, "create storage failed: ")
        if password is not None:
            _store_password(name, kind, password)
        if kind in ("rbd", "cephfs"):
            _store_key(name, kind, keyring)
        if kind == "cephfs" and not command.content(f"priv/ceph/{name}.secret"):
            # cephfs_mount of PVE::Storage::CephFSPlugin: Ceph refuses clients without a key.
            die("create storage failed: mount error: exit code 13\n", 13)
        storages[name] = section
        _write(storages)


def _store_key(name: str, kind: str, keyring: str | None) -> None:
    """Stores the keyring, by default that of the cluster's own Ceph, if any (PVE::CephConfig::ceph_create_keyfile)."""
    kept = f"priv/ceph/{name}.{'keyring' if kind == 'rbd' else 'secret'}"
    if keyring is None and command.content(kept):
        die(f"ceph authx keyring file for storage '{name}' already exists!\n")
    keyring = keyring or command.content("priv/ceph.client.admin.keyring")
    if keyring:
        command.store(kept, keyring.strip() + "\n")
    else:
        complain("/etc/pve/priv/ceph.client.admin.keyring not found, authentication is disabled.")


def _set(words: list[str]) -> None:
    name = words[0] if words else ""
    kind = _read_storages().get(name, {"": ""})[""]
    (_, *_), found = command.options(
        words, {*MORE.get(kind, []), *COMMON, "delete", "keyring", *SECRETS}, USAGE, SECRETS
    )
    if "keyring" in found:
        _store_key(name, kind, Path(found.pop("keyring")).read_text())
    validate_retention(found)
    if "password" in found:
        found.pop("password")
        _store_password(name, kind, command.secret_line())
    with command.lock_file("storage_cfg", "update storage failed: "):
        storages = _read_storages()
        if name not in storages:
            die(f"update storage failed: storage '{name}' does not exist\n")
        for key in filter(None, found.pop("delete", "").split(",")):
            storages[name].pop(key, None)
        for key, value in found.items():
            # An empty value is the same as an unset option.
            if value == "" or (key == "disable" and value == "0"):
                storages[name].pop(key, None)
            else:
                storages[name][key] = value
        _write(storages)


def validate_retention(found: dict[str, str]) -> None:
    """PVE::Storage::Plugin, validate_prune_backups."""
    parts = dict(part.split("=") for part in found.get("prune-backups", "").split(",") if part)
    if parts.pop("keep-all", "0") == "1" and any(int(count) for count in parts.values()):
        die("400 Parameter verification failed.\nprune-backups: keep-all cannot be set together with other options.\n")


def _remove(words: list[str]) -> None:
    with command.lock_file("storage_cfg", "delete storage failed: "):
        storages = _read_storages()
        if storages.pop(words[0], None) is None:
            die(f"delete storage failed: storage '{words[0]}' does not exist\n")
        _write(storages)
        # on_delete_hook in PVE::Storage::PBSPlugin, CIFSPlugin and ESXiPlugin
        (command.PVE / f"priv/storage/{words[0]}.pw").unlink(missing_ok=True)
    removal.remove_storage_access(words[0])


def _is_enabled_here(section: sections.Section) -> bool:
    return "disable" not in section and nodename() in section.get("nodes", nodename()).split(",")


def _store_password(name: str, kind: str, password: str) -> None:
    """Stores a password as PVE::Tools::file_set_contents does: in Latin-1 if possible, otherwise in UTF-8.

    PVE 9 requests UTF-8 in PVE::Storage::PBSPlugin::pbs_set_password, but not in
    PVE::Storage::CIFSPlugin::cifs_set_credentials.
    """
    text = f"password={password}\n" if kind == "cifs" else f"{password}\n"
    in_utf8 = max(text) > "\u00ff" or (kind == "pbs" and version(setting("pve-version")) >= (9,))
    command.store(f"priv/storage/{name}.pw", text, "utf-8" if in_utf8 else "latin-1")


def _activate(name: str, section: sections.Section, failed: str) -> None:
    """Activates a storage on this node. Dies if it is unusable."""
    if not _is_enabled_here(section):
        return
    if section[""] in ("nfs", "cifs", "cephfs") and not _uses_real_mount(section):
        # The directory remains even if the activation fails.
        Path("/mnt/pve", name).mkdir(parents=True, exist_ok=True)
    if failing(f"storage-{name}") or (_uses_real_mount(section) and not nfs.check_connection(section)):
        die(f"{failed}storage '{name}' is not online\n", 4)
    if _uses_real_mount(section):
        nfs.activate_storage(name, section)
    if section[""] == "dir":
        # PVE::Storage::DirPlugin, parse_is_mountpoint: the value is a path, or a boolean for the storage's own path.
        mounted = section.get("is_mountpoint", "no")
        mounted = {"yes": section["path"], "1": section["path"], "no": "", "0": ""}.get(mounted, mounted)
        if mounted and not os.path.ismount(mounted):
            die(
                f"{failed}unable to activate storage '{name}' - directory is expected to be a mount point but is not mounted: '{mounted}'\n",
                2,
            )
        Path(section["path"]).mkdir(parents=True, exist_ok=True)


def _uses_real_mount(section: sections.Section) -> bool:
    return section[""] == "nfs" and nfs.real()


def _list(words: list[str]) -> None:
    """Activates the storage, like PVE::Storage::volume_list. The mock has no volumes to list."""
    (name,), _ = command.options(words, {"vmid"}, USAGE)
    if name not in _read_storages():
        die(f"storage '{name}' does not exist\n")
    _activate(name, _read_storages()[name], "")
    say("Volid Format  Type      Size VMID")


def open_backup_folder(name: str) -> Path:
    """Activates the storage, and returns the folder of its backups (PVE::Storage::prune_backups)."""
    section = _read_storages().get(name)
    if section is None:
        die(f"storage '{name}' does not exist\n")
    if "backup" not in section["content"].split(","):
        die(f"storage '{name}' does not support backups\n")
    if not _is_enabled_here(section):
        die(f"storage '{name}' is disabled\n")
    _activate(name, section, "")
    return Path(section.get("path", f"/mnt/pve/{name}"), "dump")


def _status(words: list[str]) -> None:
    """Prints the status. It activates all storages even if only one is requested (PVE/API2/Storage/Status.pm:
    index).
    """
    _, found = command.options(words, {"storage", "content"}, USAGE)
    lines = ["Name             Type     Status           Total            Used       Available        %"]
    for name, section in sorted(_read_storages().items()):
        state, sizes = "disabled", None
        if _is_enabled_here(section):
            state, sizes = "inactive", _read_sizes(name, section)
        if sizes:
            state = "active"
        total, used, free = sizes or (0, 0, 0)
        if found.get("storage", name) == name:
            lines.append(f"{name:<16} {section['']:>8} {state:>10} {total:>15} {used:>15} {free:>15}   10.00%")
    say("\n".join(lines))


def _read_sizes(name: str, section: sections.Section) -> tuple[int, int, int] | None:
    """Returns the sizes of an active storage. Otherwise it warns and returns None (PVE::Storage::storage_info)."""
    try:
        _activate(name, section, "")
    except Failure as failure:
        complain(str(failure).strip())
        return None
    return nfs.status(section) if _uses_real_mount(section) else (1000, 100, 900)
