"""Options and backup jobs: a second run never finds a difference, whatever PVE writes."""

from __future__ import annotations

import random
import shlex
from pathlib import Path

import pytest
from helpers import pve_values
from helpers.storages_support import HEAD
from pve import datacenter, sections

pytestmark = pytest.mark.not_quick

OPTIONS = {
    "language": '"ru"', "console": '"html5"', "max_workers": "4", "migration_network": '"10.0.0.0/24"',
    "migration_type": '"insecure"', "ha_shutdown_policy": '"migrate"', "next_id_lower": "1000", "next_id_upper": "2000",
    "description": '"Вопросы: 100% ops, \\"on call\\""',
}  # fmt: skip
JOB = {
    "days": '["sun", "mon", "fri"]', "guests": "[1000, 101]", "mode": '"stop"', "comment": '"Каждую ночь: a,b"',
    "keep_daily": "2", "keep_weekly": "10", "enabled": "false",
}  # fmt: skip


def format_random_keys(chance: random.Random, keys: dict[str, str]) -> str:
    return "".join(f"{name} = {value}\n" for name, value in keys.items() if chance.random() < 0.6)


def test_applied_options_and_backup_jobs_show_no_difference(tmp_path: Path) -> None:
    chance = random.Random("jobs")
    cases, shell = [], ""
    for number in range(15):
        text = HEAD.format(target="pve-9") + '[datacenter]\nkeyboard = "de"\n' + format_random_keys(chance, OPTIONS)
        for job in ("nightly", "weekly"):
            text += (
                f'[[backup]]\nid = "{job}"\nstorage = "local"\ntime = "21:05"\nkeep_last = 7\n'
                + format_random_keys(chance, JOB)
            )
        steps = pve_values.plan_step_values(text)
        shell = shell or pve_values.extract_functions(text)
        folder = tmp_path / str(number)
        folder.mkdir()
        options = pve_values.decode_arguments(steps["datacenter"]["words"]) | {"email_from": "other@example.org"}
        written = datacenter.format_options(options)
        if chance.random() < 0.5:  # any later write changes the spelling
            written = datacenter.format_options(datacenter.normalize_options(datacenter.read_options(written)))
        (folder / "datacenter.cfg").write_text(written, "utf-8")
        jobs = {
            job["id"]: {"": "vzdump"} | pve_values.decode_arguments(job["words"]) for job in steps["backup"]["jobs"]
        }
        (folder / "jobs.cfg").write_text(sections.format_sections(jobs, "jobs", chance), "utf-8")
        cases.append((folder, "options", steps["datacenter"]["words"]))
        cases += [(folder, f"job/{job['id']}", job["words"]) for job in steps["backup"]["jobs"]]
    assert [line for line in pve_values.list_differences(shell, cases) if line != "options: not there"] == []


def test_vzdump_cron_jobs_are_matched_regardless_of_option_order(tmp_path: Path) -> None:
    """The options in a vzdump.cron line come in a different order each time. A line with other values must not
    match.
    """
    chance = random.Random("cron")
    lines, shell = [], ""
    for number in range(15):
        keys = {name: value for name, value in JOB.items() if not name.startswith(("keep", "comment"))}
        text = (
            HEAD.format(target="alt-p9")
            + '[[backup]]\nid = "nightly"\nstorage = "local"\ntime = "07:05"\nkeep_last = 7\n'
        )
        (job,) = pve_values.plan_step_values(text + format_random_keys(chance, keys))["backup"]["jobs"]
        shell = shell or pve_values.extract_functions(text)
        words = job["words"]
        options = {name.rstrip("+?"): value for name, _, value in (word.partition("=") for word in words) if value}
        folder = tmp_path / str(number)
        folder.mkdir()
        (folder / "vzdump.cron").write_text("PATH=x\n\n" + datacenter.cron_line(options), "utf-8")
        other = shlex.join(words).replace("07:05", "07:06")
        lines += [
            pve_values.format_folder_assignment(folder),
            f"job_lines=; claim_job_line {shlex.join(words)} || echo {number}: $thing_lacks",
        ]
        lines += [f"job_lines=; claim_job_line {other} && echo {number}: another line is taken for it"]
        # Two identical jobs need two lines.
        lines += [f"job_lines=1; claim_job_line {shlex.join(words)} && echo {number}: one line is taken for two"]
    assert pve_values.run_shell(shell, lines) == []


@pytest.mark.parametrize(("stored", "differs"), [("# Rack 4\n# Row 2%20\n", False), ("# Rack 4\n#Row 2\n", True)])
def test_only_spaces_around_the_datacenter_notes_are_ignored(stored: str, differs: bool, tmp_path: Path) -> None:
    text = HEAD.format(target="pve-9") + '[datacenter]\ndescription = "Rack 4\\n Row 2"\n'
    (tmp_path / "datacenter.cfg").write_text(stored)
    words = pve_values.plan_step_values(text)["datacenter"]["words"]
    found = pve_values.list_differences(pve_values.extract_functions(text), [(tmp_path, "options", words)])
    assert any("description" in line for line in found) == differs
