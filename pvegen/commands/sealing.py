"""Collects and seals the secrets for `pvegen bundle --seal` and `--seal-from`. They stay in memory."""

import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from pvegen.bundle import sealed
from pvegen.bundle.contents import Bundle, read_manifest
from pvegen.commands.secret_input import SecretFiles, get_secret_values
from pvegen.comparison.built_folder import load_recorded_description
from pvegen.compose import plan_node_script_by_index
from pvegen.compose.all_nodes import ALL_NODES
from pvegen.messages import errors
from pvegen.messages.catalogue import format_message, make_user_error
from pvegen.node_output.secret_kinds import get_secret_kind, list_secret_names
from pvegen.output.manifest import Manifest
from pvegen.remote.secret_transfer import SecretValue
from pvegen.runbook.cluster_objects import list_prompted_secrets
from pvegen.support import textfile
from pvegen.support.git import run_git
from pvegen.support.wrapping import print_wrapped
from pvegen.targets import get_builtin_targets


class NeededSecret(NamedTuple):
    """A secret that a cluster takes. `node` is empty unless each node has its own value.

    No console asks for an optional one, such as the client key of a realm.
    """

    name: str
    node: str = ""
    version: int = 1
    is_optional: bool = False

    @property
    def entry(self) -> str:
        """Its name in the sealed file, and its path in the folder of --seal-from."""
        return f"{self.name}/{self.node}" if self.node else self.name


class Seal(NamedTuple):
    """The sealed file of one cluster, and its key. Both are empty if no secret was given.

    `omitted` are the required secrets that it lacks, and `optional` the optional ones that it has.
    """

    cluster: str
    omitted: list[str]
    optional: list[str]
    data: bytes = b""
    key: str = ""


def seal_bundles(bundles: Sequence[Bundle], folder: Path | None, *, prompts: bool) -> list[Seal]:
    """Returns a seal for each bundle. The secrets come from `folder`, and the remaining ones from prompts."""
    sealed.import_ciphers()
    if not sys.stderr.isatty() or (prompts and not sys.stdin.isatty()):
        raise make_user_error("seal", "no_terminal")
    if folder and not folder.is_dir():
        raise make_user_error("seal", "no_folder", path=folder)

    # All files are read first, so that their errors cost no typed secret.
    needs = [list_needed_secrets(bundle) for bundle in bundles]
    given = [_read_folder(folder, bundle.cluster, needed) for bundle, needed in zip(bundles, needs, strict=True)]
    seals = []
    for bundle, needed, values in zip(bundles, needs, given, strict=True):
        if prompts:
            values |= _prompt_for_secrets(bundle.cluster, [secret for secret in needed if secret.entry not in values])
        seal = Seal(
            bundle.cluster,
            omitted=[secret.entry for secret in needed if secret.entry not in values and not secret.is_optional],
            optional=[secret.entry for secret in needed if secret.entry in values and secret.is_optional],
        )
        if values:
            key, versions = sealed.create_key(), {secret.entry: secret.version for secret in needed}
            seal = seal._replace(data=sealed.seal_secrets(bundle.cluster, values, key, versions), key=key)
        seals.append(seal)

    if any(seal.omitted for seal in seals) and not any(seal.data for seal in seals):
        entries = dict.fromkeys(entry for seal in seals for entry in seal.omitted)
        raise make_user_error("seal", "nothing_given", names=", ".join(entries))
    return seals


def print_keys(seals: Sequence[Seal]) -> None:
    """Prints what is not sealed, and then the keys. They go to standard error, which is known to be a terminal."""
    lines = [""]
    for seal in seals:
        if seal.omitted:
            lines.append(format_message("seal", "omitted", cluster=seal.cluster, names=", ".join(seal.omitted)))
        elif not seal.data:
            lines.append(format_message("seal", "unneeded", cluster=seal.cluster))
        if seal.optional:
            lines.append(format_message("seal", "optional", cluster=seal.cluster, names=", ".join(seal.optional)))
    if keys := [f"  {seal.cluster}: {sealed.format_key(seal.key)}" for seal in seals if seal.key]:
        lines += [format_message("seal", "replaces_nothing"), format_message("seal", "keys"), *keys]
    sys.stdout.flush()
    print_wrapped(*lines, stream=sys.stderr)


def list_needed_secrets(bundle: Bundle) -> list[NeededSecret]:
    """Returns the secrets that can be sealed, the optional ones last. Proxmox VE chooses the values of tokens."""
    if sealed.INDEX_FORMAT.encode() not in bundle.files.get(ALL_NODES, b""):
        raise make_user_error("seal", "old_build", cluster=bundle.cluster)
    manifest = read_manifest(bundle.cluster, bundle.files)
    prompted = _find_prompted_secrets(manifest)
    needed = []
    for script in manifest.scripts:
        for name in list_secret_names(bundle.files[script.file]):
            kind, version = get_secret_kind(name), manifest.get_secret_version(name)
            is_optional = prompted is not None and name not in prompted
            # A folder may serve several clusters, so it gives no password to an account that has only keys here.
            if kind.form != "token" and (kind.scope == "cluster" or not is_optional):
                needed.append(NeededSecret(name, script.node if kind.scope == "node" else "", version, is_optional))
    return sorted(dict.fromkeys(needed), key=lambda secret: secret.is_optional)


def _find_prompted_secrets(manifest: Manifest) -> set[str] | None:
    """Returns the names of the secrets that are not optional, or None for a build with the site's own target."""
    targets = get_builtin_targets()
    view = load_recorded_description(manifest, targets)
    if view is None:
        return None
    target = targets.load(view.description.cluster.target)
    scripts = [plan_node_script_by_index(view, target, node.index) for node in view.nodes]
    return {*list_prompted_secrets(script) for script in scripts}


def _read_folder(folder: Path | None, cluster: str, needed: Sequence[NeededSecret]) -> dict[str, bytes]:
    """Returns the secrets that have a file FOLDER/CLUSTER/ENTRY, or else FOLDER/ENTRY."""
    if folder is None:
        return {}
    values = {}
    for secret in needed:
        for path in (folder / cluster / secret.entry, folder / secret.entry):
            # A broken link is an error, and must not let another file take its place.
            if path.is_file() or path.is_symlink():
                values[secret.entry] = _get_value(secret, SecretFiles(data=str(path)))
                break
    return values


def _prompt_for_secrets(cluster: str, needed: Sequence[NeededSecret]) -> dict[str, bytes]:
    """Asks for each secret until it is valid or skipped."""
    if needed:
        print_wrapped(format_message("seal", "prompts", cluster=cluster), stream=sys.stderr)
    values = {}
    first_optional = next((secret for secret in needed if secret.is_optional), None)
    for secret in needed:
        if secret is first_optional:
            print_wrapped(format_message("seal", "optional_prompts"), stream=sys.stderr)
        while secret.entry not in values:
            try:
                values[secret.entry] = _get_value(secret, SecretFiles())
            except errors.UserError as error:
                errors.print_error(str(error))
    return {entry: value for entry, value in values.items() if value}


def _get_value(secret: NeededSecret, files: SecretFiles) -> bytes:
    """Reads or prompts for a value, which is empty if the user skips it. A certificate is followed by its key."""
    parts = get_secret_values(secret.name, secret.node, files)
    if not parts:
        return b""
    for part in parts:
        _require_ignored_by_git(part)
    value = parts[0].data
    if get_secret_kind(secret.name).form == "certificate":
        value = b"\n".join(textfile.normalize_text_bytes(part.data) for part in dict.fromkeys(parts))
    _validate_value(secret, value)
    return value


def _validate_value(secret: NeededSecret, value: bytes) -> None:
    """Rejects the common values that a node would refuse, where nobody could correct them."""
    line = value.removesuffix(b"\n").decode(errors="replace")
    # change_password in PVE::API2::AccessControl
    if secret.name.startswith("user/") and not 8 <= len(line) <= 64:
        raise make_user_error("seal", "password_length", name=secret.name)
    if secret.name == "copies" and not is_strong_secret(line):
        raise make_user_error("seal", "weak_secret")
    if secret.name == "certificate" and not (b"BEGIN CERTIFICATE" in value and b"PRIVATE KEY" in value):
        raise make_user_error("seal", "certificate", node=secret.node)


def is_strong_secret(line: str) -> bool:
    """Returns whether the nodes accept this secret for their copies, like the shell function of the same name."""
    is_typable = line.isascii() and line.isprintable() and line == line.strip()
    return is_typable and len(line) >= 20 and len(set(line)) >= 8


def _require_ignored_by_git(value: SecretValue) -> None:
    """Raises UserError if the value's file is in a work tree, unless git ignores it. It ignores no tracked file."""
    if not Path(value.origin).is_file():
        return
    path = Path(value.origin).resolve()
    if not any((parent / ".git").exists() for parent in path.parents):
        return
    try:
        result = run_git(path.parent, "check-ignore", "--quiet", "--", f"./{path.name}")
    except (OSError, subprocess.SubprocessError) as error:
        raise make_user_error("seal", "git_failed", path=path, why=error) from error
    if result.returncode == 1:
        raise make_user_error("seal", "in_git", path=path)
    if result.returncode:
        raise make_user_error("seal", "git_failed", path=path, why=result.stderr.decode(errors="replace").strip())
