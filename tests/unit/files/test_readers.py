"""A [[file]] that its program would ignore or read wrongly is an error, or is corrected."""

from __future__ import annotations

import json

import pytest
from helpers.workstation import describe_small_cluster

from pvegen.compose import plan_node_scripts
from pvegen.describe.load import LoadResult, load_description_text
from pvegen.tables.files.content import encode_content
from pvegen.targets import load_builtin_target

JOB = "0 3 * * * root true\n"
SCRIPT = "#!/bin/sh\ntrue\n"
ARMORED_KEY = "-----BEGIN PGP PUBLIC KEY BLOCK-----\n"


def format_file(path: str, **keys: object) -> str:
    return "[[file]]\n" + "".join(f"{key} = {json.dumps(value)}\n" for key, value in {"path": path, **keys}.items())


def load(tables: str, target: str = "pve-9", *, as_baseline: bool = False) -> LoadResult:
    return load_description_text("x.toml", describe_small_cluster(target=target) + tables, as_baseline=as_baseline)


def list_codes(tables: str, target: str = "pve-9") -> list[str]:
    return [one.code for one in load(tables, target).diagnostics]


@pytest.mark.parametrize(
    ("path", "keys", "code", "key", "right"),
    [
        ("/etc/cron.d/a.cron", {"content": JOB}, "PVE264", "path", "/etc/cron.d/a"),
        ("/etc/cron.d/a@b-1.2", {"link": "/opt/a"}, "PVE264", "path", "/etc/cron.d/a-b-1-2"),
        ("/etc/cron.daily/a.sh", {"content": SCRIPT, "mode": "0755"}, "PVE264", "path", "/etc/cron.daily/a"),
        ("/etc/apt/apt.conf.d/9a.cfg", {"content": "a"}, "PVE264", "path", "/etc/apt/apt.conf.d/9a"),
        ("/etc/apt/preferences.d/a.conf", {"content": "a"}, "PVE264", "path", "/etc/apt/preferences.d/a"),
        ("/etc/apt/auth.conf.d/a", {"secret": True}, "PVE264", "path", "/etc/apt/auth.conf.d/a.conf"),
        ("/etc/apt/trusted.gpg.d/a.gpg", {"content": ARMORED_KEY}, "PVE264", "path", "/etc/apt/trusted.gpg.d/a.asc"),
        ("/etc/modprobe.d/a", {"content": "a"}, "PVE264", "path", "/etc/modprobe.d/a.conf"),
        ("/etc/udev/rules.d/a.rule", {"content": "a"}, "PVE264", "path", "/etc/udev/rules.d/a.rules"),
        ("/etc/systemd/system/a.d/b", {"content": "[Unit]"}, "PVE264", "path", "/etc/systemd/system/a.d/b.conf"),
        ("/etc/cron.d/a", {"content": JOB, "mode": "0664"}, "PVE265", "mode", "0644"),
        ("/etc/logrotate.d/a", {"content": "a", "mode": "0666"}, "PVE265", "mode", "0644"),
        ("/etc/cron.daily/a", {"content": SCRIPT}, "PVE265", "mode", "0755"),
        ("/etc/cron.daily/a", {"secret": True}, "PVE265", "mode", "0700"),
        ("/etc/network/if-up.d/a", {"content": SCRIPT, "mode": "0640", "secret": False}, "PVE265", "mode", "0750"),
        ("/var/spool/cron/crontabs/root", {"content": "@daily true\n"}, "PVE265", "mode", "0600"),
        ("/var/spool/cron/crontabs/anna", {"content": "@daily true\n", "mode": "0600"}, "PVE266", "owner", "anna"),
        ("/etc/cron.d/a", {"content": JOB, "owner": "anna"}, "PVE266", "owner", "root"),
    ],
)
def test_an_ignored_file_is_an_error_whose_advice_ends_it(
    path: str, keys: dict[str, object], code: str, key: str, right: str
) -> None:
    written = format_file(path, **keys)
    assert [(one.code, one.facts["right"]) for one in load(written).diagnostics] == [(code, right)]
    assert load(written, as_baseline=True).view is not None

    corrected = {"path": path, **keys, key: right}
    assert list_codes(format_file(str(corrected.pop("path")), **corrected)) == []


@pytest.mark.parametrize(
    ("path", "content", "code"),
    [
        ("/etc/cron.daily/a", "true\n", "PVE267"),
        ("/etc/cron.daily/a", "\ufeff" + SCRIPT, "PVE267"),
        ("/etc/cron.d/a", JOB + "*/5 * * * * /usr/local/bin/a --all\n", "PVE268"),
        ("/etc/crontab", "@reboot true\n", "PVE268"),
        ("/etc/crontab", "0 24 * * * root true\n", "PVE380"),
        ("/etc/crontab", "0 3 * * root zpool scrub tank\n", "PVE380"),
        ("/etc/crontab", "@nightly root true\n", "PVE380"),
        ("/etc/crontab", "@daily root curl 'http://a/b%20c'\n", "PVE269"),
        ("/etc/cron.d/a", "0 3 * * * root tar cf /a-$(date +%F).tar /b\n", "PVE269"),
        ("/etc/crontab", "@daily root echo $(stat -c %s /a)\n", "PVE269"),
        ("/etc/crontab", "@daily root echo `stat -c %s /a`\n", "PVE269"),
        ("/etc/crontab", "@daily root echo $(( (1 + 2) % 2 ))\n", "PVE269"),
        ("/etc/crontab", "@daily root echo ${HOME%/}\n", "PVE269"),
        ("/etc/crontab", "@daily root echo a#b '5%'\n", "PVE269"),
        ("/etc/crontab", '@daily root echo "$(printf "%s" a)"\n', "PVE269"),
        ("/etc/default/grub.d/a.cfg", "A=1\r\n", "PVE263"),
        ("/etc/modprobe.d/a.conf", "options a b=1\r\n", "PVE263"),
    ],
)
def test_a_text_that_would_be_misread_is_an_error(path: str, content: str, code: str) -> None:
    assert list_codes(format_file(path, content=content, mode="0755")) == [code]


def test_all_faults_of_a_file_are_reported_together() -> None:
    written = format_file("/etc/cron.d/a.b", content="@daily true\r\n", mode="0664", owner="anna")
    assert sorted(list_codes(written)) == ["PVE263", "PVE264", "PVE265", "PVE266", "PVE268"]


@pytest.mark.parametrize(
    "tables",
    [
        format_file("/etc/cron.d/a_B-2", content='MAILTO="a b c d e f"\n# 1 2 3 4 5 /a\n' + JOB, mode="0600"),
        format_file("/etc/cron.d/a", content="@daily root date +\\%F\n@daily root mail anna%Hello\n"),
        format_file("/etc/cron.d/a", content="0-59/90 */2 1,31 Jan-DEC 7 root true # it's 100%\n"),
        format_file("/etc/cron.d/a", content="@daily root mail -s \"it's ($(id)\" `id -un` '$(\\' \\\"%It's $(5%\n"),
        format_file("/etc/cron.d/a", content="@daily root echo $(stat -c \\%s /a) '5\\%' ${#HOME}%input\n"),
        format_file("/etc/cron.d/a.disabled", content=JOB),
        format_file("/etc/cron.d/a.b", absent=True),
        format_file("/etc/cron.daily/README", content="a"),
        format_file("/etc/cron.daily/man-db", content=""),
        format_file("/etc/cron.daily/a", link="/opt/a.sh"),
        format_file("/etc/cron.daily/a", content="\x7fELF\x02", mode="0755"),
        format_file("/etc/cron.daily/lib/a.sh", content="a"),
        format_file("/etc/apt/apt.conf.d/90a-1.2.conf", content="a"),
        format_file("/etc/systemd/system/a.service.d/env", content="A=1\n"),
        format_file("/etc/udev/rules.d/a.sh", content=SCRIPT)
        + format_file("/etc/udev/rules.d/a.rules", content='RUN+="/etc/udev/rules.d/a.sh"\n'),
    ],
)
def test_a_healthy_or_parked_file_passes(tables: str) -> None:
    assert list_codes(tables) == []


def test_debians_rule_for_names_does_not_apply_to_alt() -> None:
    assert list_codes(format_file("/etc/cron.d/a.b", content=JOB), "alt-p11") == []


@pytest.mark.parametrize(
    ("path", "content", "written"),
    [
        ("/etc/cron.d/a", JOB.rstrip(), JOB),
        ("/etc/cron.d/a", JOB, JOB),
        ("/etc/cron.d/a", "", ""),
        ("/etc/sudoers.d/a", "anna ALL=ALL", "anna ALL=ALL\n"),
        ("/etc/a", "a", "a"),
    ],
)
def test_only_cron_and_sudo_get_a_missing_final_newline(path: str, content: str, written: str) -> None:
    loaded = load(format_file(path, content=content))
    assert loaded.view is not None and not loaded.diagnostics
    script, *_ = plan_node_scripts(loaded.view, load_builtin_target("pve-9"))
    (step,) = [step for step in script.steps if step.name == "files"]
    assert step.values["files"][0]["text"] == encode_content(written.encode()).text
