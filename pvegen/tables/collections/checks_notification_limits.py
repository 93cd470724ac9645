"""Checks the lengths and formats that proxmox-notify enforces. The API schema of Proxmox VE does not state them."""

import re
from collections.abc import Iterator

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.pve.collections import list_described_objects, list_object_kinds_with_prefix
from pvegen.pve.webhooks import decode_base64_text, encode_header

# ENTITY_NAME_SCHEMA, EMAIL_SCHEMA and COMMENT_SCHEMA.
_MAX_LENGTHS = {"name": 32, "target": 32, "mailto": 64, "comment": 128}

_LABEL = "[A-Za-z0-9]+(?:-+[A-Za-z0-9]+)*"
_IPV6 = "(?:[0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f.]*"
_URL_HOST = rf"{_LABEL}(?:\.{_LABEL})*|\[{_IPV6}\]"
_URL = rf"https?://(?:(?:{_URL_HOST})(?::(?P<port>\d{{1,5}}))?|{_IPV6})(?:/.*)?"
_DAY = "(?:(?:mon|fri|sun)(?:day)?|tue(?:sday)?|wed(?:nesday)?|thu(?:rsday)?|sat(?:urday)?)"
_DAYS = rf"{_DAY}(?:\.\.{_DAY})?"
# The hour and the optional minute of a time such as "8:30" or "17".
_TIME = r"0*(1?\d|2[0-3])(?::0*([1-5]?\d))?"


def check_notification_limits(context: CheckContext) -> None:
    """Check each text of the targets and matchers. A URL or a header may hold a credential, so no error repeats it."""
    for path, key, text in _list_texts(context):
        if key in _MAX_LENGTHS and len(text) > _MAX_LENGTHS[key]:
            context.report(
                "notification_text_too_long", path, key=spell_key(key), length=len(text), most=_MAX_LENGTHS[key]
            )
        elif key == "url" and not _is_http_url(text):
            context.report("invalid_webhook_url", path)
        elif key == "header" and not _is_header(encode_header(text)):
            context.report("invalid_webhook_header", path)
        elif key == "match-calendar" and not _is_daily_duration(text):
            context.report("invalid_notification_time_range", path, value=text)


def _list_texts(context: CheckContext) -> Iterator[tuple[Path, str, str]]:
    """Yield the position, key and value of each string that has no other error."""
    for kind in list_object_kinds_with_prefix("notifications"):
        for number, table in enumerate(list_described_objects(context.description, kind.name)):
            for key in table.list_explicit_keys():
                path: Path = (*kind.name.split("."), number, key)
                value = getattr(table, key)
                if isinstance(value, str) and context.is_valid(path):
                    yield path, key, value
                elif isinstance(value, tuple) and context.is_valid(path):
                    yield from (((*path, index), key, item) for index, item in enumerate(value))


def _is_http_url(text: str) -> bool:
    """HTTP_URL_SCHEMA applies to the template, before its secrets are filled in."""
    found = re.fullmatch(_URL, text)
    return found is not None and int(found["port"] or 0) <= 65535


def _is_header(text: str) -> bool:
    """Return whether the text is "name=NAME[,value=BASE64]" (KeyAndBase64Val, and add_endpoint in api::webhook)."""
    name_first = ",".join(sorted(text.split(",")))
    found = re.fullmatch(r"name=[\w./:@!+%=-]+(?:,value=(?P<value>[^,]*))?", name_first, re.ASCII)
    return found is not None and decode_base64_text(found["value"] or "") is not None


def _is_daily_duration(text: str) -> bool:
    """Return whether the text is a time range such as "mon..fri 8:30-17" (parse_daily_duration in proxmox-time)."""
    match = re.fullmatch(f"(?:{_DAYS}(?:,{_DAYS})* *)?{_TIME} *- *{_TIME}", text.lower())
    if match is None:
        return False
    start_hour, start_minute, end_hour, end_minute = map(int, match.groups(default="0"))
    return (start_hour, start_minute) <= (end_hour, end_minute)
