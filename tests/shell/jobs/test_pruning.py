"""A change that lets Proxmox VE delete existing backups is a removal."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

import pytest
from helpers import pve_values
from helpers.diff_support import compare_views
from helpers.removal_descriptions import HEAD, load_view
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

# Each node has ten backups of VM 100 and of VM 101 on each storage, and VM 102 has none. VM 103 has only a protected
# and a renamed one. Only keep-last counts.
DRY_RUN = r"""
[ "$1" = get ] || exit 0
case $2 in */storage/local/* | */storage/nas/*) ;; *) echo 'storage is not online' >&2 && exit 2 ;; esac
echo 'warning: [a text in brackets]' >&2
awk -v retention="$4" 'BEGIN {
    keep = match(retention, /last=/) ? substr(retention, RSTART + 5) + 0 : 10
    for (guest = 100; guest <= 101; guest++) for (i = 1; i <= 10; i++) list = list sprintf( \
        ",{\"mark\":\"%s\",\"type\":\"qemu\",\"vmid\":%d,\"volid\":\"%d-%d\"}", i > keep ? "remove" : "keep", guest, guest, i)
    for (i = split("protected renamed", marks, " "); i > 0; i--)
        list = list ",{\"mark\":\"" marks[i] "\",\"type\":\"qemu\",\"vmid\":103,\"volid\":\"103-" i "\"}"
    print "[" substr(list, 2) "]"
}'"""
STORAGES = "dir: local\n\tpath /var/lib/vz\n\nnfs: nas\n\tprune-backups keep-last=8\n\npbs: far\n\tdatastore a\n"
MEMBERS = "member_cluster=small member_nodes='pve1 pve2'"
NAS = "storage nas; vmid 100; prune-backups keep-last=10"
FAR = "storage far; vmid 100; prune-backups keep-last=5,keep-daily=5"
INHERITS = "storage nas; vmid 100"
LOWER = "want_job a prune-backups+=keep-last=3"
WEEKLY = f"{NAS}; schedule sun 21:00"
DAILY = "want_job a schedule=21:00"
UNKNOWN = "the count is unknown"


def make_node(folder: Path, *jobs: str) -> ShellRunner:
    """Return a node with the jobs a and b, whose options are separated by semicolons."""
    shell = ShellRunner(folder)
    shell.record("perl")
    shell.mock("locale", "echo C.utf8")
    shell.mock("pvesh", DRY_RUN)
    shell.mock("pvesm")
    shell.write("/etc/machine-id", "0" * 32)
    shell.write("/etc/pve/storage.cfg", STORAGES)
    shell.write("/etc/pve/user.cfg", "pool:web::101::\n")
    for guest in ("pve1/qemu-server/100", "pve2/qemu-server/101", "pve1/qemu-server/102", "pve1/qemu-server/103"):
        shell.write(f"/etc/pve/nodes/{guest}.conf")
    shell.get_path("/etc/pve/local").symlink_to("nodes/pve1")
    sections = [f"vzdump: {name}; {options}" for name, options in zip("ab", jobs, strict=False)]
    shell.write("/etc/pve/jobs.cfg", "\n\n".join(sections).replace("; ", "\n\t") + "\n")
    return shell


def run_step(shell: ShellRunner, commands: str, mode: str) -> str:
    stubs = f"look_member() {{ {MEMBERS}; }}; pmxcfs_is_up() {{ :; }}; check_storage_volumes() {{ :; }}"
    ending = 'filter_recorded_changes; printf "%s\\n" "$tap" "$planned_changes"'
    step = f"made_by pve1; phase=need; {commands}; phase=want; {commands}"
    return shell.run(f"{stubs}; pve_version=9.2; {mode}; {step}; {ending}").stdout


def list_losses(shell: ShellRunner, commands: str) -> list[str]:
    """Return the count of each removal in a plan: "7" if they are deleted at once, and "up to 7" if only later."""
    output = run_step(shell, commands, "call=check is_planning=yes")
    assert "\nchange test " in output
    effects = re.findall(r"(?m)^effect 1 (.*)", output)
    assert len(effects) == output.count("\nchange test removal ") == output.count("\nmark irreversible")
    return [UNKNOWN if UNKNOWN in effect else effect.split(": ")[-1].removeprefix("at least ") for effect in effects]


def list_applied_options(shell: ShellRunner, commands: str, mode: str = ":") -> str:
    assert "TODO by plan" in run_step(shell, commands, mode)
    return " ".join(call for call in shell.list_calls("pvesh", "pvesm") if not call.startswith("pvesh get"))


CHANGES = {
    "lower retention": ([NAS], LOWER, ["7"]),
    "higher retention": ([NAS], "want_job a prune-backups+=keep-last=20", []),
    "already pruned in part": ([NAS.replace("=10", "=5")], LOWER, ["2"]),
    "already pruned by another job": ([NAS, NAS.replace("=10", "=3")], LOWER, []),
    "another job that is disabled": ([NAS, NAS.replace("=10", "=3; enabled 0")], LOWER, ["7"]),
    "no backups": ([NAS.replace("100", "102")], LOWER, []),
    "a job that does not prune": ([NAS + "; remove 0"], LOWER, []),
    "pruning turned on": ([INHERITS + "; remove 0"], "want_job a remove:=1", ["2"]),
    "paused job": ([NAS.replace("=10", "=5; enabled 0")], LOWER, ["2"]),
    "uncounted, job paused": ([FAR], "want_job a enabled=0", []),
    "uncounted, paused job raised": ([FAR + "; enabled 0"], "want_job a prune-backups+=keep-last=6", []),
    "job enabled": ([INHERITS + "; enabled 0"], "want_job a enabled=1", ["2"]),
    "new job": ([], "want_job a storage=nas 'all?=1' prune-backups+=keep-last=6", ["8"]),
    "new job with the storage's retention": ([], "want_job a storage=nas vmid=100", ["2"]),
    "further guest": ([INHERITS], "want_job a vmid=100,101", ["2"]),
    "pool": ([INHERITS], "want_job a pool=web", ["2"]),
    "exclusion deleted": (["storage nas; all 1; exclude 101"], "want_job a unset:exclude", ["2"]),
    "node deleted": (["storage nas; all 1; node pve1"], "want_job a unset:node", ["2"]),
    "retention deleted": ([NAS], "want_job a unset:prune-backups", ["2"]),
    "widened": ([INHERITS], "want_job_for_all_guests a storage=nas", ["2"]),
    "other storage": (["storage local; vmid 100"], "want_job a storage=nas", ["2"]),
    "local storage of two nodes": ([NAS.replace("nas", "local")], LOWER, ["14"]),
    "local storage of the job's node": ([NAS.replace("nas", "local; node pve1")], LOWER, ["7"]),
    "storage's retention": ([INHERITS], "want_storage nfs nas -- prune-backups+=keep-last=1", ["14"]),
    "storage's retention for manual backups": ([NAS], "want_storage nfs nas -- prune-backups+=keep-last=1", ["14"]),
    "storage's higher retention": ([NAS], "want_storage nfs nas -- prune-backups+=keep-last=9", []),
    "storage, then a new job": (
        [], "want_storage nfs nas -- prune-backups+=keep-last=1; want_job a storage=nas vmid=100", ["14", "9"],
    ),
    "other namespace": ([FAR], "want_storage pbs far -- namespace=old", [UNKNOWN]),
    "uncounted, lower": ([FAR], LOWER, [UNKNOWN]),
    "uncounted, higher": ([FAR], "want_job a prune-backups+=keep-last=6,keep-weekly=1", []),
    "uncounted, new job": ([], "want_job a storage=far vmid=100 prune-backups+=keep-last=9", [UNKNOWN]),
    "uncounted, guest changes its job": (
        [FAR, FAR.replace("100", "101")], "want_job a vmid=102 remove:=0; want_job b vmid=100,101", [],
    ),
    "job without a name": ([], "want_nameless_job a starttime=21:00 storage=nas all=1 maxfiles=9", ["2"]),
    "first retention that is not reached yet": (
        [], "want_job a storage=nas vmid=100 prune-backups+=keep-last=10", ["up to 10"],
    ),
    "lower retention that is not reached yet": (
        [NAS.replace("=10", "=30")], "want_job a prune-backups+=keep-last=20", ["up to 10"],
    ),
    "only protected and renamed backups": ([NAS.replace("100", "103")], LOWER, []),
    "more runs, already pruned in part": ([WEEKLY.replace("=10", "=4")], DAILY, ["up to 4"]),
    "more runs, no backups": ([WEEKLY.replace("100", "102")], DAILY, []),
    "more runs, uncounted": ([FAR + "; schedule sun 21:00"], DAILY, [UNKNOWN]),
    "more runs of a job without a name": (
        [WEEKLY], "want_nameless_job b starttime=21:00 dow=sat storage=nas vmid=100 maxfiles=0", ["up to 10"],
    ),
}  # fmt: skip


@pytest.mark.parametrize(("jobs", "commands", "losses"), CHANGES.values(), ids=CHANGES)
def test_a_plan_counts_the_backups_that_a_change_loses(
    tmp_path: Path, jobs: list[str], commands: str, losses: list[str]
) -> None:
    assert list_losses(make_node(tmp_path, *jobs), commands) == losses


def list_effects(shell: ShellRunner, commands: str) -> list[str]:
    return re.findall(r"(?m)^effect 1 (.*)", run_step(shell, commands, "call=check is_planning=yes"))


def test_a_plan_names_the_guests_that_lose_backups_with_storage_and_retention(tmp_path: Path) -> None:
    [effect] = list_effects(make_node(tmp_path, NAS.replace("100", "100,101,102")), LOWER)
    assert " guests 100, 101 on storage nas with retention keep-last=3; " in effect and effect.endswith(" 14")


def test_a_plan_says_once_that_a_new_storage_cannot_be_listed(tmp_path: Path) -> None:
    jobs = [
        f"want_job {job} storage=new vmid={guest} prune-backups+=keep-last=3" for job, guest in (("a", 100), ("b", 101))
    ]
    first, second = list_effects(make_node(tmp_path), "; ".join(jobs))
    assert " guest 100 on storage new " in first and first.endswith("cannot be listed yet")
    assert second.endswith(" guest 101 on storage new with retention keep-last=3")


def test_the_retention_of_vzdump_conf_is_the_last_resort(tmp_path: Path) -> None:
    shell = make_node(tmp_path)
    shell.write("/etc/vzdump.conf", "#prune-backups: keep-last=1\nprune-backups: keep-last=9\n")
    assert list_losses(shell, "want_job a storage=local node=pve1 vmid=100") == ["1"]


def test_an_unreadable_vzdump_conf_makes_the_count_unknown(tmp_path: Path) -> None:
    shell = make_node(tmp_path)
    shell.write("/etc/vzdump.conf", "prune-backups: keep-last=9\n")
    shell.fail("cat", "*/vzdump.conf")
    assert list_losses(shell, "want_job a storage=local node=pve1 vmid=100") == [UNKNOWN]


@pytest.mark.parametrize(
    ("online", "login", "losses"),
    [(1, "echo 'prune-backups: keep-last=6'", ["4"]), (1, "exit 0", []), (1, "exit 255", ["1"]), (0, "exit 0", ["1"])],
    ids=["own retention", "no retention", "login fails", "offline"],
)
def test_a_guest_gets_the_vzdump_conf_of_its_node_or_else_of_this_one(
    tmp_path: Path, online: int, login: str, losses: list[str]
) -> None:
    shell = make_node(tmp_path)
    shell.write("/etc/pve/storage.cfg", "nfs: nas\n")
    shell.write("/etc/vzdump.conf", "prune-backups: keep-last=9\n")
    shell.write("/etc/pve/.members", f'{{"nodelist":{{"pve2":{{"id":2,"online":{online},"ip":"10.0.0.2"}}}}}}')
    shell.mock("ssh", login)
    assert list_losses(shell, "limit_ssh=5; want_job a storage=nas vmid=101") == losses


def describe_job(name: str, *lines: str) -> str:
    """Return a job on the storage nas. The lines replace the defaults with the same key."""
    keys = {"storage": '"nas"', "guests": "[100]", "schedule": '"sun 21:00"', "keep_last": "10"}
    keys |= dict(line.split(" = ") for line in lines)
    return f'[[backup]]\nid = "job-{name}"\n' + "".join(f"{key} = {value}\n" for key, value in keys.items() if value)


def change_job(old: str, new: str, *common: str) -> tuple[str, str]:
    return describe_job("a", *common, old), describe_job("a", *common, new)


def reschedule(old: str, new: str, key: str = "keep_last") -> tuple[str, str]:
    return change_job(f'schedule = "{old}"', f'schedule = "{new}"', "keep_last = ", f"{key} = 10")


JOB = describe_job("a")
EVERY_DAY = 'schedule = "21:00"'
OTHER_GUEST = "guests = [101]"
BOTH_GUESTS = "guests = [100, 101]"
REMOVALS = {
    "first job": ("", JOB),
    "first job with the storage's retention": ("", describe_job("a", "keep_last = ")),
    "first retention": change_job("keep_last = 0", "keep_last = 30"),
    "lower retention": change_job("keep_last = 30", "keep_last = 20"),
    "lower retention and fewer runs": (describe_job("a", EVERY_DAY, "keep_last = 12"), JOB),
    "lower retention of a disabled job": change_job("keep_last = 30", "keep_last = 20", "enabled = false"),
    "enabled": change_job("enabled = false", "enabled = true"),
    "further guest": change_job("guests = [100]", BOTH_GUESTS),
    "other guest and first retention": (describe_job("a", "keep_last = 0"), describe_job("a", OTHER_GUEST)),
    "more runs": reschedule("sun 21:00", "21:00"),
    "more runs on one day": reschedule("21:00", "21:0/30"),
    "more hours": reschedule("21:00", "9,21:00", "keep_hourly"),
    "more days": reschedule("mon..fri 21:00", "mon..sat 21:00", "keep_daily"),
    "more weeks": reschedule("monthly", "weekly", "keep_weekly"),
    "more months": reschedule("quarterly", "*-1 3:00", "keep_monthly"),
    "more runs with the storage's retention": change_job('schedule = "sun 21:00"', EVERY_DAY, "keep_last = "),
    "more runs and a retention that is not high enough": (JOB, describe_job("a", EVERY_DAY, "keep_last = 69")),
    "runs of a new job that keeps all": (JOB, JOB + describe_job("b", EVERY_DAY, "keep_last = 0")),
    "runs that are no longer protected": change_job("protected = true", "protected = false"),
    "guest moves to a more frequent job": (
        describe_job("a", OTHER_GUEST, EVERY_DAY) + describe_job("b", "guests = [100, 102]"),
        describe_job("a", BOTH_GUESTS, EVERY_DAY) + describe_job("b", "guests = [102]"),
    ),
}
HARMLESS = {
    "higher retention": change_job("keep_last = 10", "keep_last = 11"),
    "further retention key": change_job("keep_weekly = ", "keep_weekly = 4"),
    "deleted retention key": change_job("keep_weekly = 4", "keep_weekly = "),
    "lower retention of a job that does not prune": change_job("keep_last = 30", "keep_last = 2", "remove = false"),
    "disabled": change_job("enabled = true", "enabled = false"),
    "another hour": reschedule("21:00", "22:00"),
    "another weekday": reschedule("sun 21:00", "Monday 3:00"),
    "another day of the month": reschedule("*-31 21:00", "sat *-1..7 21:00"),
    "another spelling": reschedule("sat..mon 0/12:00", "mon,sat,sun 0,12:00 UTC"),
    "fewer runs": reschedule("21:00", "sun 21:00"),
    "more runs in the same hours": reschedule("21:00", "21:0/30", "keep_hourly"),
    "more runs on the same days": reschedule("21:00", "hourly", "keep_daily"),
    "more runs in the same weeks": reschedule("sun 21:00", "21:00", "keep_weekly"),
    "more runs in the same months": reschedule("sun 21:00", "21:00", "keep_monthly"),
    "more runs and a retention that is high enough": (JOB, describe_job("a", EVERY_DAY, "keep_last = 70")),
    "more runs of a disabled job": change_job('schedule = "sun 21:00"', EVERY_DAY, "enabled = false"),
    "protected runs of a new job": (JOB, JOB + describe_job("b", EVERY_DAY, "keep_last = 0", "protected = true")),
    "runs for another guest": (JOB, JOB + describe_job("b", OTHER_GUEST, "keep_last = 0")),
    "runs on another storage": (JOB, JOB + describe_job("b", 'storage = "local"', "keep_last = 0")),
    "guest moves to an earlier job": (
        describe_job("a", OTHER_GUEST) + describe_job("b", "guests = [100, 102]"),
        describe_job("a", BOTH_GUESTS) + describe_job("b", "guests = [102]"),
    ),
    "guest moves to a later job": (
        describe_job("a", "guests = [100, 102]") + describe_job("b", OTHER_GUEST),
        describe_job("a", "guests = [102]") + describe_job("b", BOTH_GUESTS),
    ),
    "job renamed": (JOB, describe_job("b")),
}
DESCRIBED_NAS = (
    '[[storage]]\nid = "nas"\ntype = "nfs"\nserver = "10.0.0.9"\nexport = "/a"\ncontent = ["backup"]\nkeep_last = 8\n'
)


def map_job_words(tables: str) -> dict[str, list[str]]:
    """Return the options that a node script has for each job."""
    jobs = pve_values.plan_step_values(HEAD + DESCRIBED_NAS + tables).get("backup", {}).get("jobs", [])
    return {job["id"].removeprefix("job-"): job["words"] for job in jobs}


@pytest.mark.parametrize("name", [*REMOVALS, *HARMLESS])
def test_the_plan_and_diff_agree_on_what_is_a_removal(tmp_path: Path, name: str) -> None:
    old, new = (REMOVALS | HARMLESS)[name]
    old_jobs, new_jobs = map_job_words(old), map_job_words(new)
    present = ["; ".join(re.sub("[+?:]?=", " ", word, count=1) for word in words) for words in old_jobs.values()]
    commands = [f"judge_dropped_objects() {{ echo deleted job/{job}; }}" for job in old_jobs.keys() - new_jobs]
    commands += [shlex.join(["want_job", job, *words]) for job, words in new_jobs.items()]
    # A change of the comment gives each plan a change.
    commands[-1] += " comment=new"
    assert bool(list_losses(make_node(tmp_path, *present), "; ".join(commands))) == (name in REMOVALS)

    changes = compare_views(load_view(DESCRIBED_NAS + old), load_view(DESCRIBED_NAS + new)).changes
    risks = {effect.risk for change in changes for effect in change.effects}
    assert bool(risks & {"prunes_backups", "backups_begin"}) == (name in REMOVALS)


def test_a_job_of_vzdump_cron_is_among_todays_settings(tmp_path: Path) -> None:
    shell = make_node(tmp_path, NAS)
    shell.write("/etc/pve/vzdump.cron", "0 21 * * * root vzdump 100 --storage nas --prune-backups keep-last=4\n")
    assert list_losses(shell, LOWER) == ["1"]


@pytest.mark.parametrize(
    "commands", ["want_job a storage=nas comment=new", "want_job b storage=far vmid=900 remove:=1"]
)
def test_no_storage_is_asked_unless_an_existing_guest_is_pruned_differently(tmp_path: Path, commands: str) -> None:
    shell = make_node(tmp_path, INHERITS)
    assert list_losses(shell, commands) == []
    assert shell.list_calls("pvesh") == []


@pytest.mark.parametrize("answer", ["exit 0", "echo '[{\"mark\":'", "echo []; exit 1"])
def test_an_incomplete_answer_is_no_count(tmp_path: Path, answer: str) -> None:
    shell = make_node(tmp_path, NAS)
    shell.mock("pvesh", answer)
    assert list_losses(shell, LOWER) == [UNKNOWN]


@pytest.mark.parametrize(
    ("job", "commands", "command"),
    [
        (NAS, f"{LOWER} vmid=100,102 comment=new", "pvesh set /cluster/backup/a --vmid 100,102 --comment new"),
        (INHERITS + "; remove 0", "want_job a remove:=1", ""),
        (INHERITS, "want_job a vmid=100,101 comment=new", "pvesh set /cluster/backup/a --comment new --storage nas"),
        (NAS, "want_job b storage=nas vmid=101 prune-backups+=keep-last=3",
         "pvesh create /cluster/backup --id b --storage nas --vmid 101 --prune-backups keep-all=1"),
        (NAS, "want_job b storage=nas vmid=100 prune-backups+=keep-last=3", ""),
        (WEEKLY, f"{LOWER} 'schedule=sat 22:00'", "pvesh set /cluster/backup/a --schedule sat 22:00"),
        (WEEKLY, f"{DAILY} vmid=100,102", "pvesh set /cluster/backup/a --vmid 100,102 --schedule sun 21:00"),
        (INHERITS, "want_storage nfs nas -- prune-backups+=keep-last=1 options=ro", "pvesm set nas --options ro"),
        (NAS, "want_nameless_job b starttime=21:00 storage=nas all=1 maxfiles=1", ""),
    ],
)  # fmt: skip
def test_apply_without_a_plan_makes_only_the_other_changes(
    tmp_path: Path, job: str, commands: str, command: str
) -> None:
    assert list_applied_options(make_node(tmp_path, job), commands) == command


def test_a_plan_without_the_removal_is_no_consent(tmp_path: Path) -> None:
    plan = "plan_from=plan approved_plan='\nchange test removal job/b/backups\n'"
    assert list_applied_options(make_node(tmp_path, NAS), LOWER, plan) == ""


def test_verify_does_not_offer_the_command_that_prunes(tmp_path: Path) -> None:
    output = run_step(make_node(tmp_path, NAS), f"makes=''; {LOWER}", "call=verify")
    assert "id: pruning.withheld" in output
    assert "--prune-backups" not in output


UNSET = "unset:prune-backups.keep-all unset:prune-backups.keep-last"


def test_a_job_inherits_the_lower_retention_of_its_storage_only_by_a_plan(tmp_path: Path) -> None:
    shell, commands = make_node(tmp_path, f"{NAS}; lockwait 5"), f"want_job a unset:lockwait {UNSET}"
    assert list_losses(shell, commands) == ["2"]
    applied = list_applied_options(shell, commands)
    assert "--delete lockwait" in applied and "prune-backups" not in applied


def test_a_higher_inherited_retention_needs_no_plan(tmp_path: Path) -> None:
    assert list_losses(make_node(tmp_path, NAS.replace("=10", "=5")), f"want_job a {UNSET}") == []


@pytest.mark.parametrize(("storage", "losses"), [("nfs nas", ["14"]), ("dir local", ["36"])])
def test_a_storage_inherits_the_retention_of_vzdump_conf(tmp_path: Path, storage: str, losses: list[str]) -> None:
    shell = make_node(tmp_path)
    shell.write("/etc/pve/storage.cfg", "nfs: nas\n\tprune-backups keep-last=8\n")
    shell.write("/etc/vzdump.conf", "prune-backups: keep-last=1\n")
    shell.write("/etc/pve/jobs.cfg", f"vzdump: a\n\tstorage {storage.split()[1]}\n\tall 1\n")
    assert list_losses(shell, f"want_storage {storage} -- {UNSET}") == losses
