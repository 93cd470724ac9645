"""Checks the [[file]] entries."""

import re
import stat

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference
from pvegen.pve import host_paths
from pvegen.pve.units import NEEDED_UNITS, SHUTDOWN_UNITS, matches_unit
from pvegen.tables.files.model import File
from pvegen.tables.files.readers import find_readers
from pvegen.tables.files.template import has_secret
from pvegen.tables.files.time_sources import CHRONY_FILE

_FOLLOW_UPS = ("run", "reload", "restart")
_ATTRIBUTES = ("mode", "owner", "group")
# The keys that say what a path is, each with the optional keys that it can have.
_KINDS = {
    "source": ("template", "validate", *_ATTRIBUTES, *_FOLLOW_UPS),
    "content": ("template", "validate", *_ATTRIBUTES, *_FOLLOW_UPS),
    "url": ("sha256", "validate", *_ATTRIBUTES, *_FOLLOW_UPS),
    "secret": ("validate", *_ATTRIBUTES, *_FOLLOW_UPS),
    "directory": _ATTRIBUTES,
    "lines": ("template", "validate", *_FOLLOW_UPS),
    "link": _FOLLOW_UPS,
    "absent": _FOLLOW_UPS,
}
# The needed units that guests and the cluster do not notice when they are reloaded or restarted.
_RELOADABLE = (
    "ssh", "sshd", "pveproxy", "pvedaemon", "pvestatd", "spiceproxy", "pvescheduler", "cron", "crond",
    "chrony*", "*ntp*", "systemd-timesyncd", "systemd-journald", "systemd-udevd",
)  # fmt: skip


def check_files(context: CheckContext) -> None:
    """Check each entry, and the entries of each node against each other."""
    files = context.description.file
    if not files:
        return

    for number, file in enumerate(files):
        here: Path = ("file", number)
        _check_kind(context, here, file)
        if context.is_valid((*here, "path")):
            is_path_free = _check_path(context, (*here, "path"), file)
            if is_path_free:
                _check_login_file(context, here, file)
                _check_download(context, here, file)
                _check_private_text(context, here, file)
        _check_reload_and_restart(context, here, file)
        if has_secret(file) and file.mode and file.mode[-1] != "0":
            context.report("secret_accessible_to_all", (*here, "mode"), value=file.mode)

    places: dict[File, Path] = {file: ("file", number, "path") for number, file in enumerate(files)}
    for node in context.view.nodes:
        node_files = [file for file in select_node_entries(files, node.name, "path") if context.is_valid(places[file])]
        _check_nesting(context, node_files, places)
        _check_apt_hooks(context, node_files, places)


def _check_kind(context: CheckContext, here: Path, file: File) -> None:
    """Check that an entry has exactly one kind of content, and only the keys that this kind can have."""
    keys = [key for key in file.list_explicit_keys() if key not in ("path", "nodes")]
    if "lines" in keys and not file.lines:
        keys.remove("lines")

    kinds = [key for key in _KINDS if key in keys]
    if len(kinds) > 1:
        first, second = kinds[:2]
        context.report("conflicting_file_keys", (*here, second), underline="key", first=first, second=second)
    elif kinds:
        kind = kinds[0]
        for key in keys:
            if key != kind and key not in _KINDS[kind]:
                context.report("conflicting_file_keys", (*here, key), underline="key", first=kind, second=key)
    elif context.is_valid(*((*here, key) for key in _KINDS)) and not context.has_invalid_entry((*here, "lines")):
        context.report("file_without_content", here)


def _check_path(context: CheckContext, path: Path, file: File) -> bool:
    """Check that nothing else manages the path, and return whether that is so."""
    if reserved := host_paths.find_reservation(file.path):
        context.report(
            "path_has_own_setting" if reserved.use else "path_managed_by_others",
            path,
            value=file.path,
            use=reserved.use,
            owner=reserved.owner,
        )
    elif host_paths.is_system_directory(file.path):
        context.report("path_is_system_directory", path, value=file.path)
    elif unit := _find_overridden_unit(host_paths.get_configured_unit(file.path)):
        context.report("file_overrides_required_unit", path, value=file.path, unit=unit)
    else:
        return True
    return False


def _find_overridden_unit(name: str) -> str:
    """Return a needed unit that a unit file or drop-in directory of this name affects, or else "".

    Drop-ins for "service" apply to all services, and those for "pve-.service" to that prefix (systemd.unit(5)).
    """
    stem, _, kind = name.rpartition(".")
    if stem and not stem.endswith("-"):
        return name if matches_unit(name.removesuffix(".service"), NEEDED_UNITS) else ""
    needed = (unit if "." in unit else f"{unit}.service" for unit in NEEDED_UNITS)
    return next((unit for unit in needed if unit.startswith(stem) and unit.endswith(f".{kind}")), "")


def _check_reload_and_restart(context: CheckContext, here: Path, file: File) -> None:
    """Check that a file has only one of these keys, and that it cannot interrupt guests, the network or the cluster."""
    key, unit = ("restart", file.restart) if file.restart else ("reload", file.reload)
    if unit is None or file.directory:
        return
    name = unit.removesuffix(".service")
    if file.reload and file.restart:
        context.report("conflicting_file_keys", (*here, key), underline="key", first="reload", second=key)
    elif host_paths.get_boot_follow_up(file.path):
        context.report("reload_for_file_read_at_boot", (*here, key), value=file.path, name=key)
    elif matches_unit(name, (*NEEDED_UNITS, *SHUTDOWN_UNITS)) and not matches_unit(name, _RELOADABLE):
        context.report("unit_must_not_be_restarted", (*here, key), value=unit, name=key)


def _check_login_file(context: CheckContext, here: Path, file: File) -> None:
    """Check that a file for sshd or sudo can be validated, is read, and can be changed only by root."""
    program = host_paths.get_validating_program(file.path)
    if not program:
        return

    folder, _, name = file.path.rpartition("/")
    if program == "sshd" and context.target and not file.path.startswith(context.target.ssh["config"] + "/"):
        right = re.sub("^/etc/[a-z]+", context.target.ssh["config"], file.path)
        context.report("file_ignored_by_program", (*here, "path"), value=file.path, program=program, right=right)
    elif folder == "/etc/sudoers.d" and "." in name and not file.absent:
        # read_dir_files in sudo's toke.l skips these names.
        right = f"{folder}/{name.replace('.', '-')}"
        context.report("file_ignored_by_program", (*here, "path"), value=file.path, program=program, right=right)

    if file.secret and _is_login_configuration(file.path):
        context.report("secret_cannot_be_validated", (*here, "secret"), program=program)
    if file.lines or file.link:
        context.report(
            "login_file_not_fully_described",
            (*here, "lines" if file.lines else "link"),
            underline="key",
            program=program,
        )
    if file.owner not in (None, "root", "0"):
        context.report("login_file_writable_by_others", (*here, "owner"), program=program)
    if file.mode and int(file.mode, 8) & 0o022:
        context.report("login_file_writable_by_others", (*here, "mode"), program=program)


def _is_login_configuration(path: str) -> bool:
    """Return whether a path is the configuration of sudo or sshd, unlike a host key."""
    program = host_paths.get_validating_program(path)
    return program == "sudo" or (program == "sshd" and "/sshd_config" in path)


def _check_download(context: CheckContext, here: Path, file: File) -> None:
    """Check that a download has a checksum, and that no guard needs its content before `apply`."""
    if not file.url:
        return
    if not file.sha256 and context.is_valid((*here, "sha256")):
        context.report("key_requires_other_key", (*here, "url"), underline="key", key="url", keys=["sha256"])
    if (
        host_paths.get_validating_program(file.path)
        or host_paths.is_apt_path(file.path)
        or host_paths.get_boot_follow_up(file.path)
        or CHRONY_FILE.fullmatch(file.path)
    ):
        context.report("download_cannot_be_checked", (*here, "url"), underline="key", value=file.path)


def _check_private_text(context: CheckContext, here: Path, file: File) -> None:
    """Check that a text which other users of the node may not read is published only if the entry says so."""
    has_text = bool(file.data) and not file.lines and not has_secret(file)
    is_private = file.mode is not None and not int(file.mode, 8) & stat.S_IROTH
    if not has_text or not is_private or context.is_written((*here, "secret")):
        return
    # These files usually have such a mode, whatever their text is.
    is_cron_file = any(reader.program == "cron" for reader in find_readers(file.path))
    if not is_cron_file and not _is_login_configuration(file.path):
        key = "source" if file.source else "content"
        context.report("private_file_is_published", (*here, "mode"), value=file.path, name=key)


def _check_nesting(context: CheckContext, files: list[File], places: dict[File, Path]) -> None:
    """Check that no entry of a node is below a file, or is another spelling of the same path."""
    by_path: dict[str, File] = {}
    for file in sorted(files, key=lambda file: host_paths.normalize_path(file.path)):
        path = host_paths.normalize_path(file.path)
        other = by_path.get(path) or _find_file_above(path, by_path)
        if other:
            context.report(
                "overlapping_files", places[file], value=file.path, other=other.path, first=LineReference(places[other])
            )
        by_path.setdefault(path, file)


def _find_file_above(path: str, by_path: dict[str, File]) -> File | None:
    """Return the outermost entry that is a parent of the path, but is no directory."""
    for slash in re.finditer("/", path):
        parent = by_path.get(path[: slash.start()])
        if parent and not parent.directory:
            return parent
    return None


def _check_apt_hooks(context: CheckContext, files: list[File], places: dict[File, Path]) -> None:
    """Check that APT's configuration names no described file that is written only after the packages are installed."""
    created = [file for file in files if not (file.directory or file.lines or file.absent)]
    later = [file for file in created if not host_paths.is_apt_path(file.path)]
    hooks = [file for file in created if file.path.startswith("/etc/apt/apt.conf")]
    for hook in hooks:
        named_paths = set(re.findall(r"/[^\s\"';|&)]+", hook.data.decode(errors="replace")))
        for file in later:
            if file.path in named_paths:
                context.report("apt_hook_needs_later_file", places[file], value=file.path, hook=hook.path)
