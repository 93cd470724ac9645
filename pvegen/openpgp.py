"""Reads the signing key of an APT repository, and converts it to the forms that scripts write (RFC 9580)."""

import base64
import hashlib
import re
from collections.abc import Iterator

_BEGIN, _END = "-----BEGIN PGP PUBLIC KEY BLOCK-----", "-----END PGP PUBLIC KEY BLOCK-----"
_PUBLIC_KEY, _USER_ID = 6, 13
# Signature, public key, trust, user ID, public subkey and user attribute. Secret keys have other tags.
_PUBLIC_TAGS = {2, _PUBLIC_KEY, 12, _USER_ID, 14, 17}
_MAX_HEADER_SIZE = 6


def armor_public_keys(data: bytes) -> str | None:
    """Return the keys of a binary or ASCII-armored file as one armored block, or None unless all are public keys."""
    try:
        packets = convert_to_binary(data)
        tags = [tag for tag, _ in _list_packets(packets)]
    except ValueError, IndexError:
        return None
    if tags[:1] != [_PUBLIC_KEY] or not _PUBLIC_TAGS.issuperset(tags):
        return None
    checksum = base64.b64encode(_compute_crc24(packets).to_bytes(3, "big")).decode()
    base64_lines = re.findall(".{1,64}", base64.b64encode(packets).decode())
    return "\n".join([_BEGIN, "", *base64_lines, f"={checksum}", _END, ""])


def convert_to_binary(data: bytes) -> bytes:
    """Return the packets of a binary or ASCII-armored file."""
    is_binary = data[:1] >= b"\x80"  # a packet starts with a set high bit
    return data if is_binary else _remove_armor(data)


def list_fingerprints(data: bytes) -> list[str]:
    """Return the fingerprints of the primary keys in a file that `armor_public_keys` accepts."""
    return [_compute_fingerprint(body) for tag, body in _list_packets(convert_to_binary(data)) if tag == _PUBLIC_KEY]


def find_mail_domain(data: bytes) -> str:
    """Return the one domain of the email addresses in such a file, or "" if there is none or several."""
    user_ids = [body.decode("latin-1") for tag, body in _list_packets(convert_to_binary(data)) if tag == _USER_ID]
    domains = {address[1].lower() for text in user_ids if (address := re.search(r"@([A-Za-z0-9.-]+)>?$", text))}
    return domains.pop() if len(domains) == 1 else ""


def _compute_fingerprint(key: bytes) -> str:
    """The first byte is the key's version, 4 or 6 (section 5.5.4)."""
    if key[:1] == b"\x06":
        return hashlib.sha256(b"\x9b" + len(key).to_bytes(4, "big") + key).hexdigest().upper()
    return hashlib.sha1(b"\x99" + len(key).to_bytes(4, "big")[2:] + key).hexdigest().upper()


def _remove_armor(data: bytes) -> bytes:
    """Return the packets of all armored blocks, without their headers and checksums."""
    packets = []
    for block in re.findall(f"{_BEGIN}(.*?){_END}", data.decode("latin-1"), re.DOTALL):
        base64_lines = re.findall(r"(?m)^[ \t]*([A-Za-z0-9+/]+=*)[ \t\r]*$", block)
        packets.append(base64.b64decode("".join(base64_lines)))
    return b"".join(packets)


def _list_packets(packets: bytes) -> Iterator[tuple[int, bytes]]:
    """Yield each packet's tag and body. Raises ValueError or IndexError if the data is truncated or not OpenPGP."""
    position = 0
    while position < len(packets):
        tag, header_size, body_size = _parse_packet_header(packets[position : position + _MAX_HEADER_SIZE])
        body_start = position + header_size
        position = body_start + body_size
        if position > len(packets):
            raise ValueError("truncated packet")
        yield tag, packets[body_start:position]


def _parse_packet_header(header: bytes) -> tuple[int, int, int]:
    """Return a packet's tag, the size of its header, and that of its body (section 4.2)."""
    first, second = header[0], header[1]
    if first >= 0xC0:
        # The current format has the bits 11TTTTTT. The second byte selects a length of one, two or five bytes.
        tag = first & 0x3F
        if second < 192:
            return tag, 2, second
        if second < 224:
            return tag, 3, ((second - 192) << 8) + header[2] + 192
        if second == 255:
            return tag, 6, int.from_bytes(header[2:6], "big")
    elif first >= 0x80:
        # The legacy format has the bits 10TTTTLL. LL selects a length of one, two or four bytes.
        tag, length_type = (first >> 2) & 0x0F, first & 0x03
        if length_type != 3:
            header_size = 1 + 2**length_type
            return tag, header_size, int.from_bytes(header[1:header_size], "big")
    raise ValueError("not a packet with a definite length")


def _compute_crc24(data: bytes) -> int:
    crc = 0xB704CE
    for byte in data:
        crc ^= byte << 16
        for _ in range(8):
            crc <<= 1
            if crc & 0x1000000:
                crc ^= 0x1864CFB
    return crc
