"""Reports each [[file]] that its program would ignore or read wrongly, such as a cron job with a dot in its name."""

import re
from collections import defaultdict
from collections.abc import Iterator

from pvegen.describe.checks.context import CheckContext
from pvegen.document.source import Path
from pvegen.tables.files.content import is_binary
from pvegen.tables.files.content_checks import locate_text
from pvegen.tables.files.model import File
from pvegen.tables.files.readers import Reader, find_readers, is_meant_to_be_read
from pvegen.tables.files.template import has_secret

_ABSOLUTE_PATH = re.compile(rb"/[\w@+./-]+")
# A job in a cron table: a keyword such as "@daily" or five time fields, and then the rest.
_CRON_JOB = re.compile(rb"[ \t]*(?P<time>@\w+|[*\d]\S*(?:[ \t]+\S+){4})[ \t]+(?P<rest>\S.*)")
# The keywords, and the numbers that each time field accepts (load_entry in cron's entry.c).
_CRON_KEYWORDS = (b"@reboot", b"@yearly", b"@annually", b"@monthly", b"@weekly", b"@daily", b"@midnight", b"@hourly")
_CRON_RANGES = (range(60), range(24), range(1, 32), range(1, 13), range(8))
_CRON_NAMES = rb"(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec|sun|mon|tue|wed|thu|fri|sat)"
# A user's name, and the start of a command.
_CRON_USER = re.compile(rb"[^\s/]+[ \t]+\S")
# The format of date(1). Any other unquoted "%" may be meant to start the command's input.
_DATE_FORMAT = re.compile(rb"""\bdate\b[^%|;]{0,80}\+["']?%""")
# An escaped character, the start of a comment, and the characters that open or close a part of a shell command.
_SHELL_MARK = re.compile(rb"""\\.|(?<![^\s;|&])#|\$[({]|["'`()}]""")
_CLOSING_MARKS = {b'"': b'"', b"`": b"`", b"$(": b")", b"${": b"}", b"'": b"'", b"(": b")"}
# cron itself unescapes "%", also within single quotes.
_BEFORE_PERCENT = re.compile(rb"(?:[^\\%]|\\.)*+(?=%)")


def check_files_are_read(context: CheckContext) -> None:
    """Check the name, mode, owner and text of each whole file against the rules of its folder."""
    files = context.description.file
    named_paths = {*_list_named_paths(file) for file in files}
    is_debian = context.target is not None and context.target.release["package_manager"] != "rpm"

    for number, file in enumerate(files):
        here: Path = ("file", number)
        if not context.is_valid((*here, "path")):
            continue
        if re.match(rb"#!.*\r\n", file.data):
            context.report("script_with_crlf", locate_text(here, file), underline="key", value=file.path)
        if not is_meant_to_be_read(file):
            continue

        for reader in find_readers(file.path):
            if reader.debian_only and not is_debian:
                continue
            if not re.search(reader.only_with.encode(), file.data):
                continue
            name = file.path.rpartition("/")[2]
            if not reader.reads_name(name):
                if file.path in named_paths:  # a helper of another file
                    break
                right = file.path.removesuffix(name) + reader.correct_name(name)
                context.report(
                    "file_name_ignored", (*here, "path"), value=file.path, program=reader.program, right=right
                )
            if not file.link:
                _check_attributes(context, here, file, reader)
                _check_text(context, here, file, reader)


def _list_named_paths(file: File) -> set[str]:
    """Return the other paths that an entry's text, link or commands name."""
    words = " ".join((*file.run, *file.validate, file.link or "")).encode()
    return {path.decode() for path in _ABSOLUTE_PATH.findall(file.data + b" " + words)} - {file.path}


def _check_attributes(context: CheckContext, here: Path, file: File, reader: Reader) -> None:
    for key, right in _list_wrong_attributes(file, reader):
        if context.is_valid((*here, key)):
            place = (*here, key if getattr(file, key) else "path")
            error_name = "file_mode_ignored" if key == "mode" else "file_owner_ignored"
            context.report(error_name, place, value=file.path, program=reader.program, right=right)


def _list_wrong_attributes(file: File, reader: Reader) -> Iterator[tuple[str, str]]:
    """Yield each of the keys `mode` and `owner` that makes the program ignore the file, with the right value."""
    mode = int(file.mode or ("0600" if has_secret(file) else "0644"), 8)
    if "executable" in reader.needs and not mode & 0o111:
        yield "mode", f"{mode | (mode & 0o444) >> 2 | 0o500:04o}"

    if "root" in reader.needs:
        if mode & 0o022:
            yield "mode", f"{mode & ~0o022:04o}"
        if file.owner not in (None, "root", "0"):
            yield "owner", "root"

    if "user" in reader.needs:
        user, owner = file.path.rpartition("/")[2], file.owner or "root"
        if mode != 0o600:
            yield "mode", "0600"
        if owner != user and not owner.isdecimal():
            yield "owner", user


def _check_text(context: CheckContext, here: Path, file: File, reader: Reader) -> None:
    if not file.data or is_binary(file.data):
        return
    place = locate_text(here, file)
    if "lf" in reader.needs and b"\r\n" in file.data:
        context.report("script_with_crlf", place, underline="key", value=file.path)
    if "interpreter" in reader.needs and not file.data.startswith(b"#!"):
        context.report("script_without_interpreter", place, underline="key", value=file.path)

    if "cron_percent" not in reader.needs:
        return
    faulty_lines: dict[str, list[int]] = defaultdict(list)
    for number, line in enumerate(file.data.split(b"\n"), start=1):
        job = _CRON_JOB.match(line)
        if not job:
            continue
        if not _is_cron_time(job["time"]):
            faulty_lines["cron_job_with_invalid_time"].append(number)
        elif "cron_user" in reader.needs and not _CRON_USER.match(job["rest"]):
            faulty_lines["cron_job_without_user"].append(number)
        if _DATE_FORMAT.search(job["rest"]) or _is_cut_by_percent(job["rest"]):
            faulty_lines["cron_job_with_percent"].append(number)
    for error_name, numbers in faulty_lines.items():
        context.report(error_name, place, underline="key", value=file.path, numbers=numbers)


def _is_cron_time(time: bytes) -> bool:
    """Return whether cron accepts a keyword or five time fields. A placeholder can stand for any value."""
    if time.startswith(b"@"):
        return time in _CRON_KEYWORDS
    for field, allowed in zip(time.split(), _CRON_RANGES, strict=False):
        if b"{" in field:
            return True
        without_steps = re.sub(rb"/\d+", b"", field)
        if not re.fullmatch(rb"(?:[-*,~]|\d|" + _CRON_NAMES + rb")+", without_steps, re.IGNORECASE):
            return False
        if any(int(number) not in allowed for number in re.findall(rb"\d{1,9}", without_steps)):
            return False
    return True


def _is_cut_by_percent(command: bytes) -> bool:
    """Return whether the first unescaped "%" is within quotes or a substitution, which the shell gets incomplete."""
    before = _BEFORE_PERCENT.match(command)
    if before is None:
        return False
    expected: list[bytes] = []  # the closing marks of the open parts
    for mark in _SHELL_MARK.findall(before[0]):
        innermost = expected[-1] if expected else b""
        if mark == innermost or (innermost == b"'" and mark == rb"\'"):
            expected.pop()
        elif innermost == b"'" or (innermost == b'"' and mark in (b"'", b"(")):
            continue
        elif mark == b"#" and not expected:
            return False
        elif mark in _CLOSING_MARKS:
            expected.append(_CLOSING_MARKS[mark])
    return bool(expected)
