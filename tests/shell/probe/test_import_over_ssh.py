"""`pvegen import` runs the probe through ssh, here a mock, and finds the other members."""

from __future__ import annotations

import os
import re
import tomllib
from collections.abc import Callable
from pathlib import Path

import pytest
from helpers.import_facts_support import FACTS

from pvegen.main import run
from pvegen.messages.errors import run_with_error_handling

pytestmark = pytest.mark.not_quick
Import = Callable[[str], tuple[int, str]]
# It answers with the file that is named after the destination.
SSH = """#!/bin/sh
case $1 in -M) exit 1 ;; esac
for word do case $word in *@*) destination=$word && break ;; esac; done
case $(cat) in *'interfaces()'*) ;; *) exit 1 ;; esac
echo "$destination" >>logins
cat "nodes/${destination#*@}" 2>/dev/null || { echo "${REFUSAL:-shut}" >&2; exit 255; }
"""
NODES = "".join(
    f"corosync node {{\ncorosync name: pve{n}\ncorosync nodeid: {n}\ncorosync ring0_addr: 10.9.9.{n}\ncorosync }}\n"
    for n in (1, 2)
)
CLUSTER = f"corosync totem {{\ncorosync cluster_name: shop\ncorosync }}\n{NODES}"
MEMBERS = "member pve1 10.0.0.11\nmember pve2 10.0.0.12\n"


def format_facts(number: int, members: str = MEMBERS) -> str:
    own = FACTS.replace("pve1", f"pve{number}").replace("10.0.0.11", f"10.0.0.1{number}")
    return re.sub(r"(?m)^(lines \d+\n)?end$", f"{CLUSTER}{members}end", own)


@pytest.fixture
def run_import(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Import:
    (tmp_path / "nodes").mkdir()
    for number in (1, 2):
        (tmp_path / f"nodes/10.0.0.1{number}").write_text(format_facts(number))
    (tmp_path / "ssh").write_text(SSH)
    (tmp_path / "ssh").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.chdir(tmp_path)

    def run_command(arguments: str) -> tuple[int, str]:
        status = run_with_error_handling(run, ["import", *arguments.split()])
        return status, "".join(capsys.readouterr())

    return run_command


def list_logins() -> list[str]:
    return Path("logins").read_text().split()


def test_one_address_gives_the_description_of_all_members_and_the_files_of_init(run_import: Import) -> None:
    status, output = run_import("10.0.0.12")
    assert status == 0 and output.endswith(": pvegen plan\n"), output
    text = Path("cluster.toml").read_text()
    assert [node["name"] for node in tomllib.loads(text)["node"]] == ["pve1", "pve2"]
    assert list_logins() == ["root@10.0.0.12", "root@10.0.0.11"]
    assert text.startswith("#:schema description.schema.json\n")
    assert all(Path(name).is_file() for name in ("description.schema.json", ".gitattributes", ".gitignore"))


def test_the_next_command_logs_in_as_the_import_has(run_import: Import) -> None:
    Path("nodes/10.0.0.11").rename("nodes/mgmt1")
    _, output = run_import("anna@mgmt1 -o site.toml")
    assert output.endswith(": pvegen plan site.toml --host pve1=anna@mgmt1 --user anna\n"), output
    assert list_logins() == ["anna@mgmt1", "anna@10.0.0.12"]


@pytest.mark.parametrize(("members", "address"), [("host 10.7.7.2 pve2\n", "10.7.7.2"), ("", "10.9.9.2")])
def test_an_offline_member_is_sought_in_etc_hosts_and_then_on_its_link(
    run_import: Import, members: str, address: str
) -> None:
    Path("nodes/10.0.0.11").write_text(format_facts(1, members))
    status, output = run_import("10.0.0.11")
    assert status == 1 and f"cannot connect to root@{address}: shut" in output, output
    assert not Path("cluster.toml").exists()


def test_an_existing_file_wins_and_needs_no_login(run_import: Import) -> None:
    Path("10.0.0.11").write_text(FACTS)
    status, output = run_import("10.0.0.11")
    assert status == 0 and 'name = "pve1"' in output
    assert not Path("logins").exists() and not Path("cluster.toml").exists()


@pytest.mark.parametrize("arguments", ["--ssh 10.0.0.11", "10.0.0.11 -o -"])
def test_the_description_can_be_printed(run_import: Import, arguments: str) -> None:
    status, output = run_import(arguments)
    assert status == 0 and len(tomllib.loads(output)["node"]) == 2
    assert not Path("cluster.toml").exists() and not Path(".gitignore").exists()


@pytest.mark.parametrize(
    ("arguments", "refusal", "ending"),
    [
        ("10.0.0.13", "Host key verification failed.", "confirm it: ssh root@10.0.0.13"),
        ("10.0.0.13", "Permission denied (publickey).", "ssh-copy-id root@10.0.0.13"),
        ("10.0.0.13", "No route to host", "No route to host"),
        ("pve1.facts", "", "No such file or directory"),
        ("facts/pve1", "", "No such file or directory"),
        ("--ssh=-oProxyCommand=x", "", "not a valid SSH destination. Example: pvegen import root@10.0.0.11"),
    ],
)
def test_a_failure_has_the_advice_for_its_cause(
    run_import: Import, monkeypatch: pytest.MonkeyPatch, arguments: str, refusal: str, ending: str
) -> None:
    monkeypatch.setenv("REFUSAL", refusal)
    status, output = run_import(arguments)
    assert status == 1 and output.endswith(f"{ending}\n"), output
