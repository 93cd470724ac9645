"""Signs a bundle with one of the keys that its description lists in [bundle]."""

from collections.abc import Sequence
from pathlib import Path

from pvegen.bundle import date, make_bundle_error, signature
from pvegen.bundle.contents import Bundle, read_manifest


def list_signers(bundle: Bundle) -> list[str]:
    """Returns the described signers, without their comments."""
    described = read_manifest(bundle.cluster, bundle.files).stated or {}
    return [" ".join(key.split()[:2]) for key in described.get("bundle", {}).get("signers", [])]


def create_signature_files(packed: Sequence[tuple[Bundle, bytes, str]], key: Path) -> list[bytes]:
    """Returns FILE.sig for each bundle, its packed bytes and its commit.

    Raises UserError if [bundle] lists only other keys.
    """
    dates = {data: date.format_date_line(data, commit) for _, data, commit in packed}
    contents = [*dates, *dates.values()]
    signatures = dict(zip(contents, signature.create_signatures(contents, key), strict=True))
    for bundle, data, _ in packed:
        signer = signature.extract_signer_key(str(key), signatures[data])
        fingerprint = signature.verify_signature(str(key), data, signatures[data], [signer])
        listed = list_signers(bundle)
        if listed and signer not in listed:
            raise make_bundle_error("unlisted_key", key=key, fingerprint=fingerprint, cluster=bundle.cluster)
    return [signatures[data] + dates[data] + signatures[dates[data]] for _, data, _ in packed]
