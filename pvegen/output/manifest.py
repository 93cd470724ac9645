"""manifest.toml, which says what a build made, of what, and in which order the scripts are run.

It is written and read here alone. Every version of format 1 stays readable.
"""

from __future__ import annotations

import hashlib
import re
import tomllib
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from pvegen import __version__

if TYPE_CHECKING:
    from pvegen.describe.derivation.views import View

MANIFEST = "manifest.toml"
SUMS = "SHA256SUMS"
RUNBOOKS = ("RUNBOOK.md", "runbook.html", "qdevice_host.sh", "dead_cluster.sh", "update.sh")
"""What a build makes beside the scripts."""
NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,127}")
"""What files, nodes and clusters can be called."""

_FORMAT = 1


class Script(NamedTuple):
    """A node's script: its file, the file's digest, and the member that the node joins, "" for none."""

    file: str
    node: str
    sha256: str
    joins: str


class Manifest(NamedTuple):
    """What a manifest says.

    version: the pvegen that built it; join, trust: as described; digest: the description's; order: the
    scripts' files, in the order of running; runbook: its files with their digests; stated: the
    description's tables, None where the manifest does not have them.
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

    @property
    def digests(self) -> dict[str, str]:
        """The files that a build made, but for manifest and sums, with their digests."""
        return {script.file: script.sha256 for script in self.scripts} | self.runbook


def render_manifest(view: View, digests: Mapping[str, str], runbook: Sequence[str]) -> str:
    """The manifest of a built cluster; digests: of its files by name; runbook: the names of the runbook's files."""
    import tomli_w

    from pvegen.describe.derivation.views import sort_nodes_in_run_order

    cluster = view.description.cluster
    return tomli_w.dumps(
        {
            "format": _FORMAT,
            "pvegen": __version__,
            "cluster": cluster.name,
            "target": cluster.target,
            "join": cluster.join,
            "trust": view.description.ssh.trust,
            "description": {"sha256": hash_description(view)},
            "order": [f"{node.name}.sh" for node in sort_nodes_in_run_order(view.nodes)],
            "script": [_build_script_entry(node.name, node.member, digests) for node in view.nodes],
            "runbook": [{"file": name, "sha256": digests[name]} for name in runbook],
            "stated": _canonicalize(view.description),
        }
    )


def _build_script_entry(node: str, member: str | None, digests: Mapping[str, str]) -> dict[str, str]:
    """What the manifest has of a node's script."""
    name = f"{node}.sh"
    return {"file": name, "node": node, "sha256": digests[name], **({"joins": member} if member else {})}


def hash_description(view: View) -> str:
    """SHA-256 (hex) of what a description says, whatever its comments, the order of its keys and its spelling."""
    import json

    text = json.dumps(_canonicalize(view.description), sort_keys=True, separators=(",", ":"), ensure_ascii=False)
    return hashlib.sha256(text.encode()).hexdigest()


def _canonicalize(value: Any) -> Any:
    """A description's tables as plain dicts, without unset keys and tables that say nothing."""
    if hasattr(value, "KEYS"):
        found = {name: _canonicalize(item) for name, item in vars(value).items() if item is not None and item != ()}
        return {name: item for name, item in found.items() if item != {}}
    if isinstance(value, (list, tuple)):
        return [_canonicalize(item) for item in value]
    return value if isinstance(value, (int, bool)) else str(value)


def parse_manifest(text: str) -> Manifest:
    """What a manifest says; ValueError with the reason where no build can have written it."""
    try:
        data = tomllib.loads(text)
        if data["format"] != _FORMAT:
            raise ValueError(f"format {data['format']}, expected {_FORMAT}")
        scripts = [
            Script(
                _validate_name(one["file"]), _validate_name(one["node"]), str(one["sha256"]), str(one.get("joins", ""))
            )
            for one in data["script"]
        ]
        runbook = {_validate_name(one["file"]): str(one["sha256"]) for one in data.get("runbook", [])}
        order = [_validate_name(file) for file in data["order"]]
        files = {script.file for script in scripts}
        if sorted(order) != sorted(files) or len(files) < len(scripts) or not runbook.keys() <= set(RUNBOOKS):
            raise ValueError("it lists other files than a build makes")
        if any(script.file != f"{script.node}.sh" for script in scripts):
            raise ValueError("a script is not named after its node")
        stated = data.get("stated")
        return Manifest(
            _validate_name(data["cluster"]),
            str(data.get("pvegen", "?")),
            str(data.get("join", "ssh")),
            str(data.get("trust", "")),
            str(data.get("description", {}).get("sha256", "")),
            order,
            scripts,
            runbook,
            stated if isinstance(stated, dict) else None,
        )
    except KeyError as error:
        raise ValueError(f"it lacks {error.args[0]}") from error
    except (AttributeError, TypeError, RecursionError) as error:
        raise ValueError(str(error)) from error


def _validate_name(value: object) -> str:
    """A file's, a node's or a cluster's name; ValueError for what none is called."""
    if not isinstance(value, str) or not NAME.fullmatch(value):
        raise ValueError(f"{value!r} is no name")
    return value


def list_built_files(text: str) -> set[str]:
    """The files that a build made, itself included, as far as its manifest can be read; none where it cannot."""
    try:
        data = tomllib.loads(text)
        return {MANIFEST, SUMS, *(str(one["file"]) for one in [*data["script"], *data.get("runbook", [])])}
    except (ValueError, KeyError, TypeError, RecursionError):
        return set()


def format_sha256sums(digests: Mapping[str, str]) -> bytes:
    """SHA256SUMS, as `sha256sum -c` reads it."""
    return "".join(f"{digests[name]}  {name}\n" for name in sorted(digests)).encode()


def compute_sha256sums(files: Mapping[str, bytes]) -> bytes:
    """The same of the files themselves."""
    return format_sha256sums({name: hashlib.sha256(content).hexdigest() for name, content in files.items()})
