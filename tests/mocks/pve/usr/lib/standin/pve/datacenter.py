"""/etc/pve/datacenter.cfg, jobs.cfg and vzdump.cron, as `pvesh` changes them (facts-tried 5 and 6)."""

import re
import shlex
import subprocess
from pathlib import Path

from . import command, pvesm, sections
from .settings import die, setting, version

USAGE = "pvesh <COMMAND> [ARGS] [OPTIONS]"
OPTIONS = {
    "language", "keyboard", "console", "email_from", "http_proxy", "mac_prefix", "max_workers", "migration", "ha", "next-id",
    "crs", "description", "delete", "bwlimit", "consent-text", "fencing", "location", "notify", "registered-tags",
    "replication", "tag-style", "token-policy", "u2f", "user-tag-access", "webauthn",
}  # fmt: skip
JOB = {
    "id", "schedule", "starttime", "dow", "storage", "mode", "compress", "all", "vmid", "pool", "exclude", "node", "mailto",
    "comment", "notes-template", "prune-backups", "maxfiles", "enabled", "quiet", "delete", "bwlimit", "fleecing",
    "ionice", "lockwait", "mailnotification", "notification-mode", "pbs-change-detection-mode", "performance", "pigz",
    "protected", "remove", "repeat-missed", "script", "stdexcludes", "stopwait", "tmpdir", "zstd", "exclude-path",
}  # fmt: skip
SYNC = {"schedule", "scope", "remove-vanished", "enable-new", "comment", "enabled", "delete"}
LOCKS = Path("/var/lock/pve-manager")
DAYS = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]
# The key prefixes that are dropped from the second write on.
SHORT = {"migration": "type="}


def read_options(text: str) -> dict[str, str]:
    """Parses datacenter.cfg. Lines that start with # form the description."""
    found = dict(line.split(": ", 1) for line in text.splitlines() if re.match(r"[a-z0-9_-]+: ", line))
    notes = [sections.decode_text(line[1:]) for line in text.splitlines() if line.startswith("#")]
    return found | ({"description": "\n".join(notes)} if notes else {})


def format_options(options: dict[str, str]) -> str:
    """Returns the text of datacenter.cfg."""
    notes = options.get("description", "")
    head = "".join(f"#{sections.encode_text(line)}\n" for line in notes.split("\n")) if notes else ""
    return head + "\n" + "".join(f"{key}: {value}\n" for key, value in sorted(options.items()) if key != "description")


def normalize_options(options: dict[str, str]) -> dict[str, str]:
    """Returns existing options in the normalized form that any later write gives them."""
    return {key: value.removeprefix(SHORT.get(key, "\0")) for key, value in options.items()}


def set_options(_: str, words: list[str]) -> None:
    """`pvesh set /cluster/options`."""
    _, found = command.options(words, OPTIONS, USAGE)
    if "migration" in found and "type=" not in found["migration"]:
        die("400 Parameter verification failed.\nmigration.type: property is missing and it is not optional\n")
    with command.lock_file("datacenter_cfg"):
        options = normalize_options(read_options(command.content("datacenter.cfg"))) | found
        for key in options.pop("delete", "").split(","):
            options.pop(key, None)
        if options.get("mac_prefix") == "BC:24:11":
            del options["mac_prefix"]
        command.store("datacenter.cfg", format_options(options))


def _has_job_ids() -> bool:
    """Returns whether backup jobs have IDs, which they do since 7.1."""
    return version(setting("pve-version", "8.4.1")) >= (7, 1)


def new_job(_: str, words: list[str]) -> None:
    """`pvesh create /cluster/backup`."""
    _, found = command.options(words, JOB if _has_job_ids() else JOB - {"id", "schedule", "comment"}, USAGE)
    pvesm.validate_retention(found)
    if not _has_job_ids():
        with command.lock_file("vzdump_cron"):
            command.store("vzdump.cron", command.content("vzdump.cron") + cron_line(found))
        return
    # The lock directory is only created when pvescheduler starts (facts-tried 2).
    if subprocess.run(["systemctl", "is-active", "-q", "pvescheduler"], check=False).returncode:
        die(f"can't lock file '{LOCKS}/vzdump-{found['id']}.lck' - can't open file - No such file or directory\n", 2)
    name = found.pop("id")
    with command.lock_file("jobs_cfg"):
        jobs = sections.read(command.content("jobs.cfg"))
        if name in jobs:
            die(f"Job '{name}' already exists\n")
        jobs[name] = {"": "vzdump", "enabled": "1"} | found
        command.store("jobs.cfg", sections.format_sections(jobs, "jobs", command.CHANCE))


def set_job(name: str, words: list[str]) -> None:
    """Runs `pvesh set /cluster/backup/ID`. Setting one of all, vmid and pool removes the other two.

    PVE::VZDump::Common ("requires") defines which options must be given together. Before pve-manager 7.1-13, so does
    $schedule_param_check of PVE::API2::Backup.
    """
    _, found = command.options(words, JOB - {"id"}, USAGE)
    pvesm.validate_retention(found)
    if "notes-template" in found and "storage" not in found:
        die("400 Parameter verification failed.\nstorage: missing property - 'notes-template' requires this property\n")
    if version(setting("pve-version", "8.4.1")) < (7, 1, 13) and not found.keys() & {"schedule", "starttime"}:
        die("400 Parameter verification failed.\nschedule: neither 'starttime' nor 'schedule' were set\n")
    with command.lock_file("jobs_cfg"):
        jobs = sections.read(command.content("jobs.cfg"))
        if name not in jobs:
            die(f"No such job '{name}'\n")
        chosen = {"all", "vmid", "pool"}
        if chosen & found.keys():
            for key in chosen:
                jobs[name].pop(key, None)
        for key in filter(None, found.pop("delete", "").split(",")):
            jobs[name].pop(key, None)
        jobs[name].update(found)
        command.store("jobs.cfg", sections.format_sections(jobs, "jobs", command.CHANCE))


def _validate_job_id(name: str) -> None:
    """Validates a job ID against the format pve-configid of PVE::JSONSchema."""
    if not re.fullmatch("[A-Za-z][A-Za-z0-9_-]+", name):
        die(f"400 Parameter verification failed.\nid: invalid format - invalid configuration ID '{name}'\n")


def new_sync(name: str, words: list[str]) -> None:
    """`pvesh create /cluster/jobs/realm-sync/ID`: PVE::API2::Jobs::RealmSync, create_job."""
    _, found = command.options(words, SYNC | {"realm"}, USAGE)
    _validate_job_id(name)
    for needed in ("realm", "schedule", "scope"):
        if needed not in found:
            die(f"400 Parameter verification failed.\n{needed}: property is missing and it is not optional\n")
    realm = sections.read(command.content("domains.cfg")).get(found["realm"], {"": ""})
    if realm[""] not in ("ad", "ldap"):
        die("400 Parameter verification failed.\nrealm: Only LDAP/AD realms can be synced.\n")
    with command.lock_file("jobs_cfg"):
        jobs = sections.read(command.content("jobs.cfg"))
        if name in jobs:
            die(f"Job '{name}' already exists\n")
        jobs[name] = {"": "realm-sync"} | found
        command.store("jobs.cfg", sections.format_sections(jobs, "jobs", command.CHANCE))


def set_sync(name: str, words: list[str]) -> None:
    """Runs `pvesh set /cluster/jobs/realm-sync/ID` (update_job). The realm is fixed, and the schedule is required.

    PVE::SectionConfig, updateSchema: each update requires the options that PVE::Job::Registry does not mark
    optional.
    """
    _, found = command.options(words, SYNC, USAGE)
    _validate_job_id(name)
    if "schedule" not in found:
        die("400 Parameter verification failed.\nschedule: property is missing and it is not optional\n")
    with command.lock_file("jobs_cfg"):
        jobs = sections.read(command.content("jobs.cfg"))
        if jobs.get(name, {"": ""})[""] != "realm-sync":
            die("no such realm-sync job\n")
        jobs[name].update(found)
        command.store("jobs.cfg", sections.format_sections(jobs, "jobs", command.CHANCE))


def cron_line(options: dict[str, str]) -> str:
    """Returns a job as a line of vzdump.cron, with its options in random order."""
    hour, minute = options["starttime"].split(":")
    days = sorted(str(DAYS.index(day) + 1) for day in options.get("dow", "").split(",") if day)
    guests = "".join(f" {guest}" for guest in options.get("vmid", "").split(",") if guest)
    rest = {k: v for k, v in options.items() if k not in ("starttime", "dow", "vmid", "enabled")} | {"quiet": "1"}
    if "prune-backups" in rest and version(setting("pve-version", "8.4.1")) < (6, 4):
        # PVE::VZDump::Common::command_line before 3.1-5 prints the hash reference.
        rest["prune-backups"] = "HASH(0x55906ab5bce8)"
    names = list(rest)
    command.CHANCE.shuffle(names)
    words = "".join(f" --{name} {shlex.quote(rest[name])}" for name in names)
    off = "#" if options.get("enabled") == "0" else ""
    return f"{int(minute)} {int(hour)} * * {','.join(days) or '*':<11} root {off}vzdump{guests}{words}\n"
