"""`pvegen sign`: signs bundles and prints the commands that verify them."""

import os
import shlex
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import click

from pvegen.bundle import file, format_bundle_message, signature
from pvegen.bundle.commit import find_commit
from pvegen.bundle.contents import Bundle, read_manifest
from pvegen.bundle.next_steps import format_next_steps
from pvegen.bundle.signers import create_signature_files
from pvegen.commands import options


@click.command("sign")
@click.argument("files", nargs=-1, type=options.FILE_PATH, metavar="FILE...", required=True)
@click.option(
    "--key",
    type=options.FILE_PATH,
    metavar="KEY",
    required=True,
    help="An OpenSSH private key, or a public key whose private key is loaded in ssh-agent.",
)
def command(**given: Any) -> int:
    """Sign bundles and print how to verify them on a node."""
    return sign_bundles(**given)


def sign_bundles(files: Sequence[Path], key: Path) -> int:
    """Verifies that each file is an intact bundle, and writes its signature to FILE.sig."""
    contents = {path: file.read_bundle_bytes(path) for path in files}
    bundles = {path: file.unpack_and_verify(path, data) for path, data in contents.items()}
    commits = {path: find_commit(read_manifest(str(path), bundles[path].files), Path()) for path in contents}
    signatures = create_signature_files([(bundles[path], contents[path], commits[path]) for path in contents], key)
    for (path, data), signed in zip(contents.items(), signatures, strict=True):
        write_signature(bundles[path], path, data, signed)
    return 0


def get_signature_path(path: Path) -> Path:
    """Returns the signature file of a bundle file."""
    return path.with_name(f"{path.name}.sig")


def write_signature(bundle: Bundle, path: Path, data: bytes, signed: bytes) -> None:
    """Writes the signature of the bundle file `path`, whose content is `data`, and prints how to verify it."""
    target = get_signature_path(path)
    file.write_atomically(target, signed)
    archive_signature, _ = signature.split_signature_file(signed)
    signer = signature.extract_signer_key(str(target), archive_signature)
    print(format_bundle_message("signed", path=target, fingerprint=signature.compute_fingerprint(signer)))
    print(format_bundle_message("verify_on_workstation", path=_quote_for_local_shell(path), key="KEY.pub"))
    print(format_bundle_message("on_a_node", namespace=signature.NAMESPACE))
    print(f"  {format_node_verify_command(shlex.quote(path.name), signer)}")
    print(format_next_steps(bundle, path, data))


def _quote_for_local_shell(path: Path) -> str:
    """Quotes a file name for the workstation's shell. Windows shells need double quotes."""
    return f'"{path}"' if os.name == "nt" else shlex.quote(str(path))


def format_node_verify_command(name: str, signer: str) -> str:
    """Returns the shell command that verifies a bundle's signature on a node. `name` must be shell-quoted."""
    return (
        f"echo '{signature.PRINCIPAL} {signer}' >signers && ssh-keygen -Y verify -f signers -I {signature.PRINCIPAL} "
        f"-n {signature.NAMESPACE} -s {name}.sig <{name}"
    )
