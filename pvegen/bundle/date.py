"""The signed date, which follows a bundle's signature in FILE.sig (docs/reference/description/bundle.md)."""

import hashlib
import re
import time

from pvegen.bundle import format_bundle_message, make_bundle_error, signature
from pvegen.bundle.commit import UNCOMMITTED
from pvegen.messages.errors import UserError

_DATE_LINE = re.compile(
    rb"pvegen-date 1 (?P<checksum>[0-9a-f]{64}) "
    rb"(?P<day>\d{4}-\d\d-\d\d)T(?P<clock>\d\d:\d\d:\d\d)Z (?P<commit>[0-9a-z]+)\n"
)


def format_date_line(data: bytes, commit: str) -> bytes:
    """Returns the line that dates a packed bundle with the present time."""
    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    return f"pvegen-date 1 {hashlib.sha256(data).hexdigest()} {now} {commit}\n".encode()


def verify_date(where: str, data: bytes, date_block: bytes, signer: str) -> str:
    """Returns a sentence about a bundle's date. Raises UserError unless `signer` has signed it for this `data`."""
    if not date_block:
        return format_bundle_message("undated")
    line = _DATE_LINE.match(date_block)
    if not line or line["checksum"].decode() != hashlib.sha256(data).hexdigest():
        raise make_bundle_error("bad_date", path=where)
    try:
        signature.verify_signature(where, line[0], date_block[line.end() :], [signer])
    except UserError as error:
        raise make_bundle_error("bad_date", path=where) from error
    _, day, clock, commit = map(bytes.decode, line.groups())
    if commit == UNCOMMITTED:
        return format_bundle_message("dated_uncommitted", time=f"{day} {clock}")
    return format_bundle_message("dated", time=f"{day} {clock}", commit=commit[:12])
