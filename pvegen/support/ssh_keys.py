"""The fingerprints of public SSH keys."""

import base64
import hashlib
import re

_BASE64 = "(?:[A-Za-z0-9+/]{4})+(?:[A-Za-z0-9+/]{2}[A-Za-z0-9+/=]=)?"
_PUBLIC_KEY = re.compile(rf"\b(?:sk-)?(?:ssh|ecdsa)-[\w@.-]+ (?P<data>AAAA{_BASE64})(?= |$)")


def format_fingerprint(encoded_key: str) -> str:
    """Returns the fingerprint of a key's base64 text, as `ssh-keygen -l` prints it."""
    digest = hashlib.sha256(base64.b64decode(encoded_key + "==")).digest()
    return "SHA256:" + base64.b64encode(digest).decode().rstrip("=")


def abbreviate_public_key(text: str) -> str:
    """Replaces a public key by its fingerprint. Its options and its comment stay, and so does any other text."""
    return _PUBLIC_KEY.sub(lambda key: format_fingerprint(key["data"]), text)
