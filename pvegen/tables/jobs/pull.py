"""How `pvegen pull` treats the datacenter options and backup jobs."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, ClassVar

from pvegen.describe.derivation.views import View
from pvegen.probe.facts import Facts
from pvegen.probe.sections import parse_config_sections
from pvegen.pve.datacenter import DAYS
from pvegen.pve.storage import list_unstorable_retention
from pvegen.tables.jobs.probe import import_backup_jobs, import_datacenter_options, split_calendar_event
from pvegen.tables.pull_rules import PullRules, Reading, Values
from pvegen.targets import Target

_SCHEDULE = ("time", "schedule", "days")


class JobRules(PullRules):
    """The rules for [datacenter] and [[backup]]. The jobs in vzdump.cron have no identity, and are not compared."""

    TABLES = ("datacenter", "backup")
    ALTERNATIVES = (_SCHEDULE, ("guests", "pool", "exclude"))
    DIALOG_VALUES: ClassVar[Values] = {
        "backup.fleecing_enabled": False,
        "backup.compress": "0",
        "datacenter.migration_type": "secure",
        "datacenter.replication_type": "secure",
    }

    def read(self, facts: Facts, view: View, target: Target, reading: Reading) -> None:
        sections = parse_config_sections("jobs.cfg", facts.lines["job"])
        schedules = {one.id: dict(one.options).get("schedule") for one in sections if one.type == "vzdump"}
        jobs = [one.table for one in import_backup_jobs(facts, target)[0] if one.table["id"] in schedules]
        # An exclusion outlives a guest that is deleted without "purge", and would leave the next one without backups.
        lost = set(facts.lines["lost-guest"])
        for job in (job for job in jobs if "exclude" in job):
            job["exclude"] = [guest for guest in job["exclude"] if f"job/{job['id']}:exclude {guest}" not in lost]
        reading.data["backup"] = [_replace_schedule(job, {"schedule": schedules[job["id"]]}) for job in jobs]
        reading.data["datacenter"] = import_datacenter_options(facts.lines["option"]).table
        reading.existing |= {f"job/{name}" for name in schedules}

    def respell(self, values: Values, described: Values) -> Values:
        if "schedule" in described and "time" in values:
            return _replace_schedule(values, {"schedule": _join_schedule(values)})
        if "schedule" not in described and (parts := split_calendar_event(values.get("schedule", ""))):
            return _replace_schedule(values, parts)
        return values

    def normalize(self, key: str, value: Any) -> Any:
        parts = split_calendar_event(value) if key == "schedule" else None
        return _join_schedule(parts) if parts else value

    def is_side_effect(self, key: str, old: Values, new: Values) -> bool:
        # The backup dialog replaces the mode "auto" by its effect (send_notification in PVE::VZDump).
        effect = "legacy-sendmail" if new.get("mailto") else "notification-system"
        return key == "notification_mode" and (old.get(key, "auto"), new.get(key)) == ("auto", effect)

    def list_obsolete_keys(self, edited: Values, now: Values) -> Iterator[str]:
        yield from list_unstorable_retention(edited, now)
        if edited.get("schedule"):
            yield "days"
        if edited.get("guests") or edited.get("pool"):
            yield "exclude"


def _replace_schedule(job: Values, schedule: Values) -> Values:
    return {"id": job["id"]} | schedule | {key: value for key, value in job.items() if key not in _SCHEDULE}


def _join_schedule(job: Values) -> str:
    days = [day for day in DAYS if day in job.get("days", ())]
    return f"{','.join(days)} {job['time']}" if 0 < len(days) < len(DAYS) else str(job["time"])
