"""Tests what a script reports about `lines` of [[file]], and the stores of earlier releases.

tests/shell/files/test_file_lines.py has the rule by which a key selects its line.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from history import build_with_release
from sandbox import Sandbox

from scripts import support

from .test_host_files import HEAD, format_file, install, run

pytestmark = pytest.mark.sandbox

RELEASE_0_6 = "0b56c44a"
PATH = "/etc/agent/main"


def format_lines(*entries: str, path: str = PATH) -> str:
    return format_file(path) + "".join(f"lines.{entry}\n" for entry in entries)


def apply_with_release(box: Sandbox, commit: str, tables: str) -> None:
    box.put("/root/old.sh", build_with_release(commit, HEAD.format(target="pve-9") + tables)["pve1"])
    box.run("sh /root/old.sh apply --only files").check()


@pytest.fixture(scope="module")
def node() -> Iterator[Sandbox]:
    with Sandbox("pve-9:iso-lvm", "pve1") as box:
        yield box


@pytest.fixture
def box(node: Sandbox) -> Sandbox:
    node.run(f"rm -rf {support.STATE} /etc/agent /root/calls /root/plan").check()
    return node


def test_a_refusal_names_the_lines_and_overwrite_sets_them_anyway(box: Sandbox) -> None:
    box.put(PATH, "a =\na=secret\n\tb secret\nc =\n  secret\n")
    box.run(f"ln -s main {PATH}.link").check()
    entry = format_lines('"a =" = "a = 1"', 'b = "b 1"', 'c = "c = 1"')
    install(box, entry, format_lines('a = "a"', path=f"{PATH}.link"))
    refused = run(box, "apply").expect(78)
    assert refused.failure_ids == [
        f"files.several_lines|path={PATH}",
        f"files.indented_line|path={PATH}|number=3",
        f"files.continued_line|path={PATH}|number=4",
        f"files.linked|path={PATH}.link|real={PATH}",
    ]
    assert "line 1, 2" in refused.stdout and '"\\tb"' in refused.stdout and "secret" not in refused.stdout
    install(box, entry)
    run(box, "apply", "--overwrite").expect(0)
    assert box.read(PATH) == "a = 1\na=secret\n\tb secret\nc = 1\n  secret\nb 1\n"
    assert run(box, "verify").expect(1).failure_ids == [f"files.overridden_line|path={PATH}|numbers=1, 2"]
    box.run(f"sed -i 2d {PATH}").check()
    run(box, "verify").expect(0)


@pytest.mark.weekly
def test_the_undo_leaves_identical_lines_as_a_task_until_one_is_gone(box: Sandbox) -> None:
    box.put(PATH, "[one]\n")
    install(box, format_lines('on = "on = true"'))
    run(box, "apply").expect(0)
    box.put(PATH, "[one]\non = true\n[two]\non = true\n")
    run(box, "verify").expect(0)
    install(box)
    run(box, "plan", "/root/plan").expect(2)
    assert "\nmanual files: " in box.read("/root/plan")
    assert "line 2, 4" in run(box, "apply", "--plan", "/root/plan").expect(0).stdout
    assert box.read(PATH) == "[one]\non = true\n[two]\non = true\n"
    assert run(box, "verify").expect(1).failure_ids == [f"files.twin_lines|path={PATH}"]
    box.put(PATH, "[one]\n[two]\non = true\n")
    run(box, "verify").expect(0)
    run(box, "apply").expect(0)
    assert box.read(PATH) == "[one]\n[two]\non = true\n"
    assert box.run(f"grep -r -l {PATH} {support.STATE}/*/entries; ls {support.STATE}/*/lines").stdout == ""


def test_lines_in_a_missing_directory_are_refused_unless_it_is_a_new_home(box: Sandbox) -> None:
    account = '[[account]]\nname = "anna"\nneeds_password = false\n'
    entries = [format_lines('a = "a"', path=path) for path in ("/etc/agnet/main", "/home/anna/.bashrc", "/home/ana/a")]
    install(box, account, *entries)
    assert support.run(box, "check", "--from", "accounts").expect(78).failure_ids == [
        "files.no_file|path=/etc/agnet/main",
        "files.no_file|path=/home/ana/a",
    ]


def test_the_lines_and_commands_of_0_6_0_are_taken_as_they_are(box: Sandbox) -> None:
    original = "host=old\n  port 1\nrelay =\n  more\n#limit: 0\nlimit: 5\n"
    box.put(PATH, original)
    entry = format_lines(
        '"relay =" = "relay = new"', 'port = "port 2"', '"host =" = "host = new"', '"#limit:" = "limit: 9"'
    )
    entry += """run = ["sh", "-c", "echo 'it ran' >>/root/calls"]\n"""
    apply_with_release(box, RELEASE_0_6, entry)
    edited = box.read(PATH)
    install(box, entry)
    assert run(box, "plan", "/root/plan").expect(2).changes == 0
    assert "\nwarning files: the description has lines 7, 8 " in box.read("/root/plan")
    assert run(box, "apply").expect(0).changes == 0
    assert (box.read(PATH), box.read("/root/calls")) == (edited, "it ran\n")
    assert run(box, "verify").expect(1).failure_ids == [f"files.overridden_line|path={PATH}|numbers=5, 6"]
    install(box, entry.replace("new", "newer"))
    run(box, "apply").expect(0)
    assert box.read(PATH) == edited.replace("new", "newer")
    run(box, "rollback").expect(0)
    assert box.read(PATH) == original
