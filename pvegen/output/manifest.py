"""Reads and writes manifest.toml, which records a build's files, its description and the order of its scripts.

No other module parses the manifest. Every manifest of format 1 stays readable.

With `commit_scripts = false`, manifest.toml has no checksums, because every change would rewrite them. The complete
manifest is then parts/manifest.toml. Git does not get it, so it can be left from another branch. It therefore lists the
checksums of the committed files, and counts only while those match.
"""

import contextlib
import hashlib
import re
import shlex
import tomllib
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any, NamedTuple
lazy import json

lazy import tomli_w

from pvegen import __version__
from pvegen.compat.output.recorded_defaults import RECORDED_DEFAULTS
from pvegen.describe.model.source_file import SourceFile
from pvegen.messages.catalogue import make_user_error
from pvegen.output.manifest_texts import join_texts, split_texts
from pvegen.output.parts import PARTS
from pvegen.support.conflicts import list_conflict_sides
lazy from pvegen.describe.derivation.views import View, sort_nodes_in_run_order

MANIFEST = "manifest.toml"
COMPLETE_MANIFEST = f"{PARTS}/{MANIFEST}"
SUMS = "SHA256SUMS"
RUNBOOKS = (
    "RUNBOOK.md",
    "runbook.html",
    "qdevice_host.sh",
    "dead_cluster.sh",
    "update.sh",
    "install_pve.sh",
    "all_nodes.sh",
)
"""The files besides the node scripts that a manifest may list."""
NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,127}")
"""Valid names of files, nodes and clusters."""

_FORMAT = 1
_BUILT_PATH = re.compile(rf"(?:{PARTS}/)?{NAME.pattern}")


class Script(NamedTuple):
    """One node script as listed in manifest.toml.

    `joins` is the cluster member through which the node joins, or "" if it does not join.
    """

    file: str
    node: str
    sha256: str
    joins: str


class Manifest(NamedTuple):
    """The contents of manifest.toml, which describes one build.

    - `version`: the pvegen version that made the build.
    - `join`, `trust`: the settings of the same name in the cluster description.
    - `digest`: the checksum of the description.
    - `order`: the script files, in the order in which they run.
    - `runbook`: the checksums of the files other than node scripts.
    - `stated`: the description's TOML tables, or None in old manifests.
    - `snippets`: the custom snippets that the build has used. Manifests before 0.5.0 list none.

    The last three exist only with `commit_scripts = false`:

    - `customized`: the shared parts and helper scripts that git gets, because they have text of the custom snippets.
    - `targets`: the checksum of the site's own target files.
    - `committed`: in the complete manifest, the checksums of the files that git gets.
    """

    cluster: str
    version: str
    join: str
    trust: str
    digest: str
    order: list[str]
    scripts: list[Script]
    runbook: dict[str, str]
    stated: dict[str, Any] | None
    snippets: tuple[str, ...] = ()
    customized: tuple[str, ...] = ()
    targets: str = ""
    committed: Mapping[str, str] = {}

    @property
    def has_checksums(self) -> bool:
        """Whether it has the checksums of the built files. They are all "" otherwise."""
        return all(self.digests.values())

    def belongs_to(self, read: Callable[[str], bytes]) -> bool:
        """Returns whether this complete manifest was built with the committed files that `read` returns by name."""
        checksums = {name: hashlib.sha256(read(name)).hexdigest() for name in self.committed}
        return bool(checksums) and checksums == self.committed

    @property
    def has_signers(self) -> bool:
        """Whether the description lists signers, so that its nodes get `pvegen-bundle`."""
        return bool((self.stated or {}).get("bundle", {}).get("signers"))

    def get_secret_version(self, name: str) -> int:
        """Returns the described version of a secret."""
        return int((self.stated or {}).get("secret_versions", {}).get(name, 1))

    @property
    def digests(self) -> dict[str, str]:
        """The SHA-256 of each built file, except the manifest and SHA256SUMS."""
        return {script.file: script.sha256 for script in self.scripts} | self.runbook


def render_manifest(
    view: View,
    digests: Mapping[str, str] | None,
    runbook: Sequence[str],
    snippets: Sequence[str] = (),
    **optional: Collection[str],
) -> str:
    """Returns the text of manifest.toml.

    `digests` maps every built file, also the runbook's, to its checksum. Without it, the text has no checksums.
    `optional` has further fields of `Manifest`, of which the empty ones are left out.
    """

    def format_checksum(name: str) -> dict[str, str]:
        return {"sha256": digests[name]} if digests else {}

    def format_script(node: str, member: str | None) -> dict[str, str]:
        name = f"{node}.sh"
        return {"file": name, "node": node, **format_checksum(name), **({"joins": member} if member else {})}

    cluster = view.description.cluster
    return tomli_w.dumps(
        {
            "format": _FORMAT,
            "pvegen": __version__,
            "cluster": cluster.name,
            "target": cluster.target,
            "join": cluster.join,
            "trust": view.description.ssh.trust,
            **{key: value for key, value in {"snippets": list(snippets), **optional}.items() if value},
            **({"description": {"sha256": hash_description(view)}} if digests else {}),
            "order": [f"{node.name}.sh" for node in sort_nodes_in_run_order(view.nodes)],
            "script": [format_script(node.name, node.member) for node in view.nodes],
            "runbook": [{"file": name, **format_checksum(name)} for name in runbook],
            "stated": split_texts(convert_to_plain_data(view.description)),
        }
    )


def hash_description(view: View, *, ignore_line_order: bool = False) -> str:
    """Returns the SHA-256 of a description's values and source files, ignoring comments, key order and formatting."""
    data = convert_to_plain_data(view.description, dict if ignore_line_order else _protect_order)
    text = json.dumps(data, sort_keys=True, separators=(",", ":"), ensure_ascii=False)
    return hashlib.sha256(text.encode()).hexdigest()


def _protect_order(entries: dict[str, Any]) -> Any:
    """Returns a map in a form whose order survives the sorting of JSON keys.

    A description's maps are already sorted, unless their order is a setting.
    """
    return entries if list(entries) == sorted(entries) else list(entries.items())


def convert_to_plain_data(value: Any, convert_map: Callable[[dict[str, Any]], Any] = dict) -> Any:
    """Converts description tables to plain dicts and lists, and drops unset keys, defaults and empty tables."""
    if hasattr(value, "KEYS"):
        return _convert_table(value, convert_map)
    if isinstance(value, SourceFile):
        return value.to_record()
    if isinstance(value, Mapping):
        return convert_map({name: convert_to_plain_data(item, convert_map) for name, item in value.items()})
    if isinstance(value, (list, tuple)):
        return [convert_to_plain_data(item, convert_map) for item in value]
    return value if isinstance(value, (int, bool)) else str(value)


def _convert_table(table: Any, convert_map: Callable[[dict[str, Any]], Any]) -> dict[str, Any]:
    plain_table = {}
    for name, value in vars(table).items():
        if value is None:
            continue
        # An empty list is a setting, unless it is what an omitted key means.
        if value == () and table.KEYS[name].default is not None:
            continue
        # The default of a new key must not change the checksums of existing descriptions.
        is_default = value == table.KEYS[name].default
        if is_default and name not in RECORDED_DEFAULTS.get(type(table).__name__, ()):
            continue
        plain_value = convert_to_plain_data(value, convert_map)
        # An empty map, such as [sysctl] or [values], is kept: it can decide whether scripts get their undo functions.
        if plain_value != {} or value == {}:
            plain_table[name] = plain_value
    return plain_table


def parse_manifest(text: str) -> Manifest:
    """Parses and validates manifest.toml. Raises ValueError with the reason if it is invalid."""
    try:
        data = tomllib.loads(text)
        if data["format"] != _FORMAT:
            raise ValueError(f"format {data['format']}, expected {_FORMAT}")

        scripts = [_parse_script_entry(entry) for entry in data["script"]]
        runbook = {_validate_name(entry["file"]): str(entry.get("sha256", "")) for entry in data.get("runbook", [])}
        order = [_validate_name(file) for file in data["order"]]

        files = {script.file for script in scripts}
        if sorted(order) != sorted(files) or len(files) < len(scripts) or not runbook.keys() <= set(RUNBOOKS):
            raise ValueError("its file lists are inconsistent")
        if any(script.file != f"{script.node}.sh" for script in scripts):
            raise ValueError("a script is not named after its node")

        stated = data.get("stated")
        return Manifest(
            cluster=_validate_name(data["cluster"]),
            version=str(data.get("pvegen", "?")),
            join=str(data.get("join", "ssh")),
            trust=str(data.get("trust", "")),
            digest=str(data.get("description", {}).get("sha256", "")),
            order=order,
            scripts=scripts,
            runbook=runbook,
            stated=join_texts(stated) if isinstance(stated, dict) else None,
            snippets=tuple(map(str, data.get("snippets", []))),
            customized=tuple(_validate_name(file, _BUILT_PATH) for file in data.get("customized", [])),
            targets=str(data.get("targets", "")),
            committed={_validate_name(file, _BUILT_PATH): value for file, value in data.get("committed", {}).items()},
        )
    except KeyError as error:
        raise ValueError(f"it lacks {error.args[0]}") from error
    except (AttributeError, TypeError, RecursionError) as error:
        raise ValueError(str(error)) from error


def parse_folder_manifest(text: str, folder: str) -> Manifest:
    """Works like `parse_manifest`, but raises UserError with the remedy if the folder has a merge conflict."""
    if list_conflict_sides(text):
        raise make_user_error("build", "conflict", path=shlex.quote(folder))
    return parse_manifest(text)


def select_manifest(read: Callable[[str], bytes]) -> str:
    """Returns the name of a folder's complete manifest if that is current, and otherwise that of the committed one.

    `read` returns a file of the folder by its name, and raises KeyError or OSError if it is missing.
    """
    with contextlib.suppress(KeyError, OSError, ValueError):
        if parse_manifest(read(COMPLETE_MANIFEST).decode()).belongs_to(read):
            return COMPLETE_MANIFEST
    return MANIFEST


def _parse_script_entry(entry: dict[str, Any]) -> Script:
    file, node = _validate_name(entry["file"]), _validate_name(entry["node"])
    return Script(file, node, str(entry.get("sha256", "")), str(entry.get("joins", "")))


def _validate_name(value: object, pattern: re.Pattern[str] = NAME) -> str:
    """Returns a valid file, node or cluster name unchanged. Raises ValueError for any other value."""
    if not isinstance(value, str) or not pattern.fullmatch(value):
        raise ValueError(f"{value!r} is not a valid name")
    return value


def list_built_files(text: str) -> set[str]:
    """Returns the files that a manifest lists, plus itself and SHA256SUMS. An invalid manifest lists none."""
    try:
        data = tomllib.loads(text)
        return {MANIFEST, SUMS, *(str(entry["file"]) for entry in [*data["script"], *data.get("runbook", [])])}
    except ValueError, KeyError, TypeError, RecursionError:
        return set()


def format_sha256sums(digests: Mapping[str, str]) -> bytes:
    """Formats checksums as a SHA256SUMS file for `sha256sum -c`."""
    return "".join(f"{digests[name]}  {name}\n" for name in sorted(digests)).encode()


def compute_sha256sums(files: Mapping[str, bytes]) -> bytes:
    """Computes the checksums of files, and returns them as a SHA256SUMS file."""
    return format_sha256sums({name: hashlib.sha256(content).hexdigest() for name, content in files.items()})
