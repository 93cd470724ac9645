"""Imports datacenter.cfg as [datacenter], and the backup jobs as [[backup]].

An `ImportedTable` has the TOML table, and in `left` the options that are left out, which become comments.

`facts.lines` has a node's datacenter.cfg under "option", its jobs.cfg under "job", and its vzdump.cron under "cron". A
value is "harmless" if it cannot hold a credential. Any other value is not imported.
"""

import ipaddress
import re
from collections.abc import Container, Mapping, Sequence
from typing import Any, NamedTuple

from pvegen.describe.model.kinds import BOOLEAN
from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Facts, Notes
from pvegen.probe.options import import_declared_option
from pvegen.probe.sections import (
    ImportedTable,
    add_imported_tables,
    convert_to_toml_value,
    import_option,
    parse_config_sections,
)
from pvegen.pve import datacenter as pve_datacenter
from pvegen.pve.calendar_event import find_invalid_part
from pvegen.pve.harmless import HIDDEN, hide_unless_harmless, is_harmless
from pvegen.pve.storage import list_legacy_options
from pvegen.pve.versions import target_lacks_feature
from pvegen.tables.access.probe import import_realm_sync_jobs, import_realms
from pvegen.tables.jobs.model import Backup, Datacenter
from pvegen.targets import Target

# Optional weekdays, the hour and the minute: "mon..fri 21:00" in jobs.cfg, and "1-5 21:00" for vzdump.cron.
_SIMPLE_EVENT = re.compile(r"(?:([a-z.,]+) )?([0-9]{1,2}):([0-9]{2})")
_CRON_SCHEDULE = re.compile(r"(?:([a-z0-9,-]+) )?([0-9]{1,2}):([0-9]{2})")
# The keys of [[backup]], by the name of their option.
_BACKUP_KEYS = {
    key.replace("_", "-"): key
    for key in (
        "storage",
        "pool",
        "mode",
        "compress",
        "enabled",
        "node",
        "mailto",
        "comment",
        "notes_template",
        "exclude",
    )
} | {"vmid": "guests"}
# The keys of [datacenter] that pve/options.toml does not declare, by their option and its property, if any.
_DATACENTER_KEYS = {
    (option.name, option.part): key for key, option in pve_datacenter.OPTIONS.items() if key not in Datacenter.OPTIONS
}
# The minute, hour, day, month, weekdays, user and command.
_CRON_FIELD_COUNT = 7


def import_table(context: ImportContext) -> Notes:
    """Add the datacenter's options and the backup jobs."""
    facts = context.nodes[0]
    datacenter = import_datacenter_options(facts.lines["option"])
    notes: Notes = {("datacenter",): [import_message("option", option=option) for option in datacenter.left]}
    if datacenter.table or datacenter.left:
        context.data["datacenter"] = datacenter.table

    # jobs.cfg also has the sync jobs, which are described with their realms.
    sync_jobs = import_realm_sync_jobs(facts.lines["job"], import_realms(facts.lines["realm"])[0])
    jobs, unsupported = import_backup_jobs(facts, context.target, sync_jobs)
    return notes | add_imported_tables("backup", jobs, unsupported, context.data)


def import_datacenter_options(lines: Sequence[str]) -> ImportedTable:
    """Return the [datacenter] table for the lines of datacenter.cfg."""
    datacenter = ImportedTable({}, [])
    for line in lines:
        name, _, text = map(str.strip, line.partition(":"))
        if (name, text) == ("description", HIDDEN):
            datacenter.left.append(import_message("notes_omitted"))
            continue
        if not is_harmless("datacenter.cfg", name, text):
            datacenter.left.append(import_message("hidden", option=name.partition(" ")[0]))
            continue
        is_imported = import_declared_option(datacenter, "datacenter", name, text)
        if is_imported:
            continue

        if name == "description":
            notes = "\n".join(other.partition(": ")[2] for other in lines if other.startswith("description:"))
            # A value must not start or end with a space.
            text = notes.removesuffix("%20").strip()
        if key := _DATACENTER_KEYS.get((name, "")):
            datacenter.table[key] = convert_to_toml_value(Datacenter.KEYS[key].kind, text)
        else:
            _import_properties(datacenter, name, text)
    return datacenter


def _import_properties(datacenter: ImportedTable, option: str, text: str) -> None:
    """Add a key for each part of a property string, such as "secure,network=10.0.0.0/24"."""
    for part in text.split(","):
        name, equals, value = part.partition("=")
        if not equals:
            name, value = "", part
        # The migration type may be given without "type=".
        name = name or "type"
        if (option, name) == ("migration", "network"):
            value = _normalize_network(value)

        if key := _DATACENTER_KEYS.get((option, name)):
            datacenter.table[key] = convert_to_toml_value(Datacenter.KEYS[key].kind, value)
        else:
            datacenter.left.append(f"{option}: {part}")


class _Job(NamedTuple):
    """A scheduled job. `id` is empty for a job in vzdump.cron."""

    type: str
    id: str
    options: list[tuple[str, str]]


def import_backup_jobs(
    facts: Facts, target: Target, ignored_ids: Container[str] = ()
) -> tuple[list[ImportedTable], list[str]]:
    """Convert a cluster's scheduled jobs to [[backup]] tables.

    Return the tables, and a short text for each job that could not be converted. Jobs in `ignored_ids` are skipped.
    """
    has_names = not target_lacks_feature(target, pve_datacenter.NAMED_JOBS_SINCE)
    sections = parse_config_sections("jobs.cfg", facts.lines["job"])
    named_jobs = [_Job(*section) for section in sections if section.id not in ignored_ids]
    keys_by_option = _BACKUP_KEYS | list_legacy_options(target)

    tables, unsupported = [], []
    for number, job in enumerate([*named_jobs, *map(_parse_vzdump_cron_line, facts.lines["cron"])], 1):
        # Scripts manage either jobs.cfg or vzdump.cron, depending on the target.
        is_in_managed_file = bool(job.id) == has_names
        table = _import_backup_job(job, number, keys_by_option) if is_in_managed_file else None
        if table:
            tables.append(table)
        else:
            unsupported.append(" ".join(filter(None, (f"{job.type}:", job.id, dict(job.options).get("schedule")))))
    return tables, unsupported


def _import_backup_job(job: _Job, number: int, keys_by_option: Mapping[str, str]) -> ImportedTable | None:
    """Return the table for a job, or None if it is no backup job, or its schedule or guests cannot be described."""
    schedule = _import_schedule(job)
    if job.type != "vzdump" or schedule is None:
        return None

    backup = ImportedTable({"id": job.id or f"job{number}", **schedule}, [])
    for option, text in job.options:
        if option == "schedule" or (option, text) in (("all", "1"), ("enabled", "1")):
            continue
        is_imported = import_declared_option(backup, "backup", option, text)
        if not is_imported:
            import_option(backup, Backup.KEYS, keys_by_option, option, text)

    # A table without a selection means all guests.
    has_all_guests = convert_to_toml_value(BOOLEAN, dict(job.options).get("all", "0")) is True
    return backup if has_all_guests or any(backup.table.get(key) for key in ("guests", "pool", "exclude")) else None


def _import_schedule(job: _Job) -> dict[str, Any] | None:
    """Return `time` and `days` if they can express the job's schedule, otherwise `schedule`, or None if neither can."""
    text = dict(job.options).get("schedule", "")
    # Only cron has numbered weekdays. In a calendar event, "1-5" is 5 January.
    if parts := split_calendar_event(text, _SIMPLE_EVENT if job.id else _CRON_SCHEDULE):
        return parts
    return {"schedule": text} if job.id and find_invalid_part(text) is None else None


def split_calendar_event(text: str, form: re.Pattern[str] = _SIMPLE_EVENT) -> dict[str, Any] | None:
    """Return the keys `time` and `days` for a schedule, or None if they cannot express it."""
    match = form.fullmatch(text)
    if not match:
        return None
    weekdays, hour, minute = match.groups(default="")
    days = _parse_weekdays(weekdays)
    if days is None:
        return None

    time = f"{int(hour):02}:{minute}"
    return {"time": time, "days": days} if days else {"time": time}


def _normalize_network(text: str) -> str:
    """Return the network of an address with a prefix. The web interface stores a node's address for migration."""
    try:
        return str(ipaddress.ip_network(text, strict=False))
    except ValueError:
        return text


def _parse_weekdays(text: str) -> list[str] | None:
    """Return the weekdays in "mon..fri,sun" (PVE::CalendarEvent) or "1-5,7" (cron), or None for any other form."""
    if not text:
        return []

    indexes = {"0": pve_datacenter.DAYS.index("sun")}
    for index, day in enumerate(pve_datacenter.DAYS):
        indexes[day] = index
        indexes[str(index + 1)] = index

    days: list[str] = []
    for span in text.split(","):
        first, _, last = span.replace("..", "-").partition("-")
        start, end = indexes.get(first), indexes.get(last or first)
        if start is None or end is None or start > end:
            return None
        days += pve_datacenter.DAYS[start : end + 1]
    return days


def _parse_vzdump_cron_line(line: str) -> _Job:
    """Parse a line of vzdump.cron, such as "0 21 * * 1,2 root vzdump 100 101 --storage data"."""
    fields = line.replace("'", "").split()
    fields += ["-"] * (_CRON_FIELD_COUNT - len(fields))
    minute, hour, _day, _month, weekdays, _user, command, *arguments = fields

    time = f"{hour}:{minute:0>2}"
    schedule = time if weekdays == "*" else f"{weekdays} {time}"
    enabled = "0" if "#" in command else "1"
    return _Job(
        type="vzdump",
        id="",
        options=[("schedule", schedule), *_parse_vzdump_arguments(arguments), ("enabled", enabled)],
    )


def _parse_vzdump_arguments(arguments: list[str]) -> list[tuple[str, str]]:
    """Return the arguments of vzdump as the options that the job would have in jobs.cfg."""
    options, guests = [], []
    remaining = iter(arguments)
    for word in remaining:
        if re.fullmatch("--[a-z][a-z-]*", word):
            option = word.removeprefix("--")
            value = next(remaining, "")
            if option != "quiet":
                options.append((option, hide_unless_harmless("jobs.cfg", option, value)))
        elif re.fullmatch("[0-9,]+", word):
            guests.append(word)
        else:
            options.append((import_message("rest_of_line"), HIDDEN))
            break

    if guests:
        options.append(("vmid", ",".join(guests)))
    return options
