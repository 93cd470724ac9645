"""How `pvegen pull` treats the datacenter options and backup jobs.

Pull copies changes that were made in the cluster into the description. `PullRules` documents the attributes and
methods. A "dialog" is a form of the Proxmox VE web interface. `facts.lines` has a node's datacenter.cfg under "option",
its jobs.cfg under "job", and its vzdump.cron under "cron".
"""

from collections.abc import Iterator
from typing import Any, ClassVar

from pvegen.describe.derivation.views import View
from pvegen.messages.catalogue import format_message
from pvegen.probe.facts import Facts
from pvegen.probe.sections import parse_config_sections
from pvegen.pve.datacenter import DAYS
from pvegen.pve.harmless import HIDDEN, is_harmless
from pvegen.pve.storage import list_unstorable_retention
from pvegen.tables.jobs.probe import import_backup_jobs, import_datacenter_options, split_calendar_event
from pvegen.tables.pull_rules import PullRules, Reading, Values
from pvegen.targets import Target

_SCHEDULE = ("time", "schedule", "days")


class JobRules(PullRules):
    """The rules for [datacenter] and [[backup]]. The jobs in vzdump.cron have no ID, and are not compared."""

    TABLES = ("datacenter", "backup")
    ALTERNATIVES = (_SCHEDULE, ("guests", "pool", "exclude"))
    DIALOG_VALUES: ClassVar[Values] = {
        "backup.fleecing_enabled": False,
        "backup.compress": "0",
        "datacenter.migration_type": "secure",
        "datacenter.replication_type": "secure",
    }
    ALWAYS_APPLIED = ("backup.days", "backup.guests", "backup.pool")

    def read(self, facts: Facts, view: View, target: Target, reading: Reading) -> None:
        schedules = {}
        for section in parse_config_sections("jobs.cfg", facts.lines["job"]):
            if section.type == "vzdump":
                schedules[section.id] = dict(section.options).get("schedule")
                reading.add_existing(f"job/{section.id}", section.options)

        imported_jobs, _ = import_backup_jobs(facts, target)
        jobs = [job.table for job in imported_jobs if job.table["id"] in schedules]
        if facts.lines["cron"] and not schedules:
            # All jobs are in vzdump.cron, as they are before Proxmox VE 7.1.
            reading.unseen |= {f"job/{job.id}" for job in view.description.backup}
        _drop_deleted_guests(jobs, facts, view, reading)
        reading.data["backup"] = [_replace_schedule(job, {"schedule": schedules[job["id"]]}) for job in jobs]

        reading.data["datacenter"] = import_datacenter_options(facts.lines["option"]).table
        reading.hidden_options["datacenter"] = set()
        for line in facts.lines["option"]:
            name, _, text = line.partition(": ")
            # The probe hides all notes that no script has applied. They matter only to a description with notes.
            lacks_notes = text == HIDDEN and view.description.datacenter.description is not None
            if lacks_notes or not is_harmless("datacenter.cfg", name, text):
                reading.hidden_options["datacenter"].add(name)

    def respell(self, values: Values, described: Values) -> Values:
        """Express a job's schedule with the same keys as the `described` job: `schedule`, or `time` and `days`."""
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
        """Yield the keys that no longer fit the `edited` job. `now` is the same job in the cluster."""
        yield from list_unstorable_retention(edited, now)
        if edited.get("schedule"):
            yield "days"
        if edited.get("guests") or edited.get("pool"):
            yield "exclude"


def _drop_deleted_guests(jobs: list[Values], facts: Facts, view: View, reading: Reading) -> None:
    """Remove the deleted guests from the jobs' lists, and note the exclusions that may be of a deleted guest.

    A guest that is deleted without "purge" stays in its jobs, which then fail, or skip the next guest with its ID. The
    node reports a guest as "lost" if it is known to be deleted or replaced, and as "doubtful" if it may be. Each line
    is "job/ID VMID" or "job/ID:exclude VMID".
    """
    lost = set(facts.lines["lost-guest"])
    doubtful = set(facts.lines["doubtful-guest"])
    with_guests = {job.id for job in view.description.backup if job.guests}
    for job in jobs:
        name = f"job/{job['id']}"
        if "exclude" in job:
            job["exclude"] = [guest for guest in job["exclude"] if f"{name}:exclude {guest}" not in lost]
            if guests := [str(guest) for guest in job["exclude"] if f"{name}:exclude {guest}" in doubtful]:
                reading.notes[name] = format_message("pull", "doubtful_exclusion", name=name, guests=", ".join(guests))

        if job.get("guests") and job["id"] in with_guests:
            job["guests"] = [guest for guest in job["guests"] if f"{name} {guest}" not in lost]
            # Without the key, it would be a job for all guests.
            if not job["guests"]:
                reading.obsolete.add(name)
                reading.notes[name] = format_message("pull", "job_without_guests", name=name)


def _replace_schedule(job: Values, schedule: Values) -> Values:
    return {"id": job["id"]} | schedule | {key: value for key, value in job.items() if key not in _SCHEDULE}


def _join_schedule(job: Values) -> str:
    days = [day for day in DAYS if day in job.get("days", ())]
    return f"{','.join(days)} {job['time']}" if 0 < len(days) < len(DAYS) else str(job["time"])
