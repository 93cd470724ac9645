"""The body and the headers of a webhook. Proxmox VE stores them in Base64, and a description may have plain text."""

import re
from base64 import b64decode, b64encode

_PLAIN_HEADER = re.compile(r"(?P<name>[A-Za-z0-9_.-]+): +(?P<value>[^\x00-\x1f\x7f]+)")


def decode_base64_text(text: str) -> str | None:
    """Return the UTF-8 text that a value encodes in Base64, with or without padding, or None if it does not."""
    found = re.fullmatch("([A-Za-z0-9+/]*)={0,2}", text)
    if found is None:
        return None
    try:
        return b64decode(found[1] + "=" * (-len(found[1]) % 4), validate=True).decode()
    except ValueError:
        return None


def encode_body(body: str) -> str:
    """Return a described body as Proxmox VE stores it."""
    return b64encode(body.encode()).decode() if decode_base64_text(body) is None else body


def encode_header(header: str) -> str:
    """Return a header such as "Accept: text/plain" as "name=NAME,value=BASE64". Any other text stays as it is."""
    plain = _PLAIN_HEADER.fullmatch(header)
    return f"name={plain['name']},value={b64encode(plain['value'].encode()).decode()}" if plain else header
