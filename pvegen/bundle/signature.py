"""Creates and verifies signatures with `ssh-keygen -Y` (OpenSSH 8.1 or later).

The signature format (PROTOCOL.sshsig in the OpenSSH source) is parsed only to identify the signer's key and to reject
any extra bytes in the armour.
"""

import base64
import binascii
import os
import struct
import subprocess
import tempfile
from collections.abc import Sequence
from pathlib import Path

from pvegen.bundle import make_bundle_error
from pvegen.support import textfile
from pvegen.support.ssh_keys import format_fingerprint

NAMESPACE = "pvegen-bundle"
PRINCIPAL = "pvegen"

_BEGIN, _END = b"-----BEGIN SSH SIGNATURE-----\n", b"-----END SSH SIGNATURE-----\n"
# The magic word and version 1. The signer's public key follows.
_FRAME = b"SSHSIG\x00\x00\x00\x01"
_PUBLIC_KEY_PREFIXES = (b"ssh-", b"ecdsa-", b"sk-")
# The timeout in seconds. The user may have to enter a passphrase or touch a security key.
_TIMEOUT = 300


def create_signatures(contents: Sequence[bytes], key: Path) -> list[bytes]:
    """Signs each content with an ssh key. Raises UserError with advice if that fails.

    `key` is a private key, or a public key whose private key is in ssh-agent. ssh-keygen prompts for a passphrase
    itself, and only once (sig_sign in ssh-keygen.c).
    """
    try:
        key_start = textfile.read_limited(key, textfile.MAX_KEY_SIZE)[:64]
    except OSError as error:
        raise make_bundle_error("key_unreadable", key=key, why=error) from error

    with tempfile.TemporaryDirectory(prefix="pvegen-") as folder:
        paths = [Path(folder, str(number)) for number in range(len(contents))]
        for path, content in zip(paths, contents, strict=True):
            path.write_bytes(content)
        done = _run_ssh_keygen(["-Y", "sign", "-f", os.fspath(key), "-n", NAMESPACE, *map(str, paths)], data=b"")
        if done.returncode != 0:
            raise _explain_signing_failure(key, key_start, done.stderr.decode(errors="replace"))
        return [textfile.normalize_text_bytes(path.with_suffix(".sig").read_bytes()) for path in paths]


def split_signature_file(content: bytes) -> tuple[bytes, bytes]:
    """Returns the first signature of FILE.sig and the text after it, however an editor has saved the file."""
    lines = [line.strip(b" \t") for line in textfile.normalize_text_bytes(content).split(b"\n")]
    first, end, rest = b"".join(line + b"\n" for line in lines if line).partition(_END)
    return first + end, rest


def _explain_signing_failure(key: Path, key_start: bytes, output: str) -> Exception:
    lower = output.lower()
    if _is_unsupported_option_error(lower):
        return make_bundle_error("too_old")
    if "unprotected private key" in lower or "too open" in lower:
        return make_bundle_error("key_open", key=key)
    if b"PRIVATE KEY" not in key_start:
        return make_bundle_error("key_public" if key_start.startswith(_PUBLIC_KEY_PREFIXES) else "key_none", key=key)
    if "passphrase" in lower:
        return make_bundle_error("key_passphrase", key=key)
    return make_bundle_error("not_signed", key=key, why=" ".join(output.split()) or "-")


def verify_signature(where: str, data: bytes, signature: bytes, keys: Sequence[str]) -> str:
    """Verifies that one of `keys` signed the data, and returns that key's fingerprint. Raises UserError if not.

    `where` names the signature in messages. Keys have the form "ssh-ed25519 AAAA...".
    """
    signer = extract_signer_key(where, signature)
    if signer not in keys:
        trusted = ", ".join(map(compute_fingerprint, keys))
        raise make_bundle_error("other_key", path=where, found=compute_fingerprint(signer), known=trusted)

    with tempfile.TemporaryDirectory(prefix="pvegen-") as folder:
        signers, signed = Path(folder, "signers"), Path(folder, "signature")
        signers.write_bytes(f"{PRINCIPAL} {signer}\n".encode())
        signed.write_bytes(signature)
        words = ["-Y", "verify", "-f", str(signers), "-I", PRINCIPAL, "-n", NAMESPACE, "-s", str(signed)]
        done = _run_ssh_keygen(words, data)
    if done.returncode != 0:
        output = (done.stderr + done.stdout).decode(errors="replace")
        if _is_unsupported_option_error(output.lower()):
            raise make_bundle_error("too_old")
        raise make_bundle_error("bad_signature", path=where, why=" ".join(output.split()) or "-")
    return compute_fingerprint(signer)


def extract_signer_key(where: str, signature: bytes) -> str:
    """Returns the public key embedded in a signature, without verifying it. Raises UserError if it is malformed."""
    try:
        blob = _decode_armoured_signature(signature)
        if not blob.startswith(_FRAME):
            raise ValueError
        key = _read_ssh_string(blob[len(_FRAME) :])
        return f"{_read_ssh_string(key).decode('ascii')} {base64.b64encode(key).decode()}"
    except (ValueError, struct.error) as error:
        raise make_bundle_error("no_signature", path=where) from error


def _decode_armoured_signature(signature: bytes) -> bytes:
    """Decodes the base64 armour of a signature. Raises ValueError unless the armour is in canonical form."""
    if not signature.startswith(_BEGIN) or not signature.endswith(b"\n" + _END):
        raise ValueError
    body = signature[len(_BEGIN) : -len(_END)]
    lines = body.removesuffix(b"\n").split(b"\n")
    full_line_lengths = {len(line) for line in lines[:-1]}
    if len(full_line_lengths) > 1 or not lines[-1]:
        raise ValueError

    try:
        blob = base64.b64decode(b"".join(lines), validate=True)
    except binascii.Error as error:
        raise ValueError from error
    if base64.b64encode(blob) != b"".join(lines):
        raise ValueError
    return blob


def _read_ssh_string(data: bytes) -> bytes:
    """Returns the first string in SSH wire format (RFC 4251, section 5). Raises ValueError if it is truncated."""
    (length,) = struct.unpack(">I", data[:4])
    if len(data) < 4 + length:
        raise ValueError
    return data[4 : 4 + length]


def compute_fingerprint(key: str) -> str:
    """Returns the fingerprint of a public key in OpenSSH's format, "SHA256:..."."""
    return format_fingerprint(key.split(" ")[1])


def read_public_keys(path: Path) -> list[str]:
    """Reads one public key per line from a file, and strips the comments. Raises UserError for an invalid key."""
    try:
        text = textfile.read_text_file(str(path), textfile.MAX_KEY_SIZE)
    except (OSError, ValueError) as error:
        raise make_bundle_error(
            "key_unreadable", key=path, why=getattr(error, "strerror", None) or "not a text file"
        ) from error
    if "PRIVATE KEY" in text:
        raise make_bundle_error("key_private", key=path)

    keys = []
    for line in text.splitlines():
        if not line.strip() or line.startswith("#"):
            continue
        try:
            kind, blob = line.split()[:2]
            if _read_ssh_string(base64.b64decode(blob, validate=True)).decode("ascii") != kind:
                raise ValueError
        except (ValueError, struct.error) as error:
            raise make_bundle_error("key_none", key=path) from error
        keys.append(f"{kind} {blob}")
    if not keys:
        raise make_bundle_error("key_none", key=path)
    return keys


def _is_unsupported_option_error(output: str) -> bool:
    return "unknown option" in output or "illegal option" in output or "invalid option" in output


def _run_ssh_keygen(words: list[str], data: bytes) -> subprocess.CompletedProcess[bytes]:
    try:
        return subprocess.run(
            ["ssh-keygen", *words],
            input=data,
            capture_output=True,
            check=False,
            timeout=_TIMEOUT,
            env={**os.environ, "LC_ALL": "C"},
        )
    except FileNotFoundError as error:
        raise make_bundle_error("no_ssh_keygen") from error
    except (OSError, subprocess.TimeoutExpired) as error:
        raise make_bundle_error("ssh_keygen_failed", why=error) from error
