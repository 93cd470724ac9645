"""Signs a bundle with one of the keys that its description lists in [bundle]."""

from __future__ import annotations

from pathlib import Path

from pvegen.bundle import make_bundle_error, signature
from pvegen.bundle.contents import Bundle, read_manifest


def list_signers(bundle: Bundle) -> list[str]:
    """Returns the described signers, without their comments."""
    described = read_manifest(bundle.cluster, bundle.files).stated or {}
    return [" ".join(key.split()[:2]) for key in described.get("bundle", {}).get("signers", [])]


def sign_bundle(bundle: Bundle, data: bytes, key: Path) -> bytes:
    """Returns the signature of `data`, the packed bundle. Raises UserError if [bundle] lists only other keys."""
    signed = signature.create_signature(data, key)
    signer = signature.extract_signer_key(str(key), signed)
    fingerprint = signature.verify_signature(str(key), data, signed, [signer])
    listed = list_signers(bundle)
    if listed and signer not in listed:
        raise make_bundle_error("unlisted_key", key=key, fingerprint=fingerprint, cluster=bundle.cluster)
    return signed
