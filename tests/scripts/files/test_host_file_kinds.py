"""Tests `lines`, `link`, `absent`, `run` and `validate` of [[file]] on a node."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from lab import packages
from sandbox import Sandbox

from scripts import support
from scripts.plan_support import parse_changes

from .test_host_files import format_file, install, list_faults, read_attributes, run

pytestmark = pytest.mark.sandbox

ORIGINAL = "# The agent\nserver = old-value\npassword = swordfish\n"
# Logs its arguments and prints the file. It fails if that has "bad", and kills the script once if /root/kill exists.
TOOL = """#!/bin/sh
printf '<%s>' "$@" >>/root/calls && echo >>/root/calls
if rm /root/kill 2>/dev/null; then kill -KILL "$(cut -d ' ' -f 4 /proc/$PPID/stat)"; fi
cat "$2" && ! grep -q bad "$2"
"""


def format_commands(path: str) -> str:
    return f'validate = ["/usr/local/bin/tool", "test", "%s"]\nrun = ["/usr/local/bin/tool", "$(a) *", "{path}"]\n'


def take_calls(box: Sandbox) -> list[str]:
    return box.run("cat /root/calls; rm -f /root/calls").stdout.splitlines()


def apply_as_planned(box: Sandbox) -> str:
    """Plans and applies, and returns the plan and all output."""
    planned = run(box, "plan", "/root/plan", "--take-back").expect(2)
    applied = run(box, "apply", "--plan", "/root/plan", "--take-back").expect(0)
    return box.read("/root/plan") + planned.stdout + applied.stdout


@pytest.fixture(scope="module")
def node() -> Iterator[Sandbox]:
    with Sandbox("pve-9:iso-lvm", "pve1") as box:
        box.put("/usr/local/bin/tool", TOOL, 0o755)
        yield box


@pytest.fixture
def box(node: Sandbox) -> Sandbox:
    node.run(f"rm -rf {support.STATE} /etc/agent /root/calls /root/plan").check()
    node.put("/etc/agent/main", ORIGINAL, 0o640)
    node.forget_calls()
    return node


def test_lines_are_set_as_planned_and_only_they_are_undone(box: Sandbox) -> None:
    entry = format_file("/etc/agent/main", reload="cron") + 'lines."server =" = "server = new"\n'
    install(box, entry + 'lines.port = "port\\t1"\n')
    output = apply_as_planned(box)
    assert "\n+server = new\n+port\t1\n" in output
    assert box.read("/etc/agent/main") == ORIGINAL.replace("old-value", "new") + "port\t1\n"
    box.run("sed -i 's/The agent/Version 2/' /etc/agent/main").check()
    run(box, "verify").expect(0)
    install(box)
    box.forget_calls()
    output += apply_as_planned(box)
    assert box.read("/etc/agent/main") == ORIGINAL.replace("The agent", "Version 2")
    assert read_attributes(box, "/etc/agent/main") == ["640 root:root"]
    assert support.list_unit_changes(box) == [["systemctl", "reload-or-try-restart", "cron"]]
    assert "swordfish" not in output and "old-value" not in output


@pytest.mark.weekly
def test_a_changed_line_fails_verify_and_makes_a_plan_stale(box: Sandbox) -> None:
    entry = format_file("/etc/agent/main") + 'lines."server =" = "server = new"\n'
    install(box, entry + 'lines.port = "port 1"\n')
    run(box, "apply").expect(0)
    box.run("sed -i 's/= new/= edited/' /etc/agent/main").check()
    assert list_faults(run(box, "verify").expect(1)) == ["file.differs"]
    install(box, entry)
    run(box, "plan", "/root/plan").expect(2)
    box.run("sed -i 's/= edited/= other/' /etc/agent/main").check()
    run(box, "apply", "--plan", "/root/plan").expect(78)
    run(box, "apply").expect(0)
    assert box.read("/etc/agent/main") == ORIGINAL.replace("old-value", "new")
    install(box, format_file("/etc/agent/main", content="a\n"))
    assert list_faults(run(box, "check").expect(78)) == ["files.other_form"]
    run(box, "rollback").expect(0)
    assert box.read("/etc/agent/main") == ORIGINAL and not box.exists(support.STATE)


@pytest.mark.weekly
def test_links_and_absent_files_are_applied_as_planned_and_undone(box: Sandbox) -> None:
    box.run("cd /etc/agent && cp -p main job && ln -s nowhere stale && ln -s main current").check()
    before = box.tree("/etc/agent")
    links = {"/etc/agent/main": "/dev/null", "/etc/agent/current": "/etc", "/etc/agent/new/plugin": "../missing"}
    absent = [format_file(f"/etc/agent/{name}", absent=True) for name in ("job", "stale", "never/there")]
    install(box, *(format_file(path, link=target) for path, target in links.items()), *absent)
    output = apply_as_planned(box)
    assert box.run(["readlink", *links]).stdout.split() == list(links.values())
    assert box.run("ls -A /etc/agent").stdout.split() == ["current", "main", "new"]
    run(box, "verify").expect(0)
    install(box)
    output += apply_as_planned(box)
    assert box.tree("/etc/agent") == before and "swordfish" not in output


def test_entries_that_cannot_be_applied_are_refused_before_any_change(box: Sandbox) -> None:
    box.run("cd /etc/agent && mkdir a b && ln -s main c && printf '\\0' >d && echo server=2 >>main").check()
    before = box.tree("/etc/agent")
    install(
        box,
        format_file("/etc/agent/a", absent=True),
        format_file("/etc/agent/b", link="main"),
        *(format_file(f"/etc/agent/{name}") + 'lines.a = "a"\n' for name in "cde"),
        format_file("/etc/agent/main") + 'lines.server = "server = new"\n',
        format_file("/etc/agent/f", content="") + 'run = ["stop"]\nvalidate = ["/etc/agent/main", "%s"]\n',
    )
    assert list_faults(run(box, "apply").expect(78)) == [
        *["file.not_plain"] * 2, "files.linked", "files.no_file", *["files.no_program"] * 2, "files.not_text",
        "files.several_lines",
    ]  # fmt: skip
    assert box.tree("/etc/agent") == before


def test_commands_run_only_for_a_change_and_stay_due_after_a_kill(box: Sandbox) -> None:
    path, commands = "/etc/agent/map", format_commands("/etc/agent/map")
    tested, ran = "<test></run/pvegen/validate/map>", f"<$(a) *><{path}>"
    install(box, format_file(path, content="good\n", reload="cron") + commands)
    run(box, "plan", "/root/plan").expect(2)
    assert "\nrun /usr/local/bin/tool test /run/pvegen/validate/map\n" in box.read("/root/plan")
    assert f"\nrun /usr/local/bin/tool '$(a) *' {path}\n" in box.read("/root/plan")
    assert take_calls(box) == []
    run(box, "apply", "--plan", "/root/plan").expect(0)
    assert take_calls(box) == [tested, ran]

    install(box, format_file(path, content="bad\n", reload="cron") + commands)
    run(box, "apply").expect(1)
    assert (take_calls(box), box.read(path)) == ([tested], "good\n")

    install(box, format_file(path, content="better\n", reload="cron") + commands.partition("\n")[2])
    box.put("/root/kill", "")
    box.forget_calls()
    box.run(["sh", support.PLACE, "apply", "--only", "files"])
    assert (take_calls(box), support.list_unit_changes(box)) == ([ran], [])
    assert "files.command_due" in list_faults(run(box, "verify").expect(1))
    run(box, "apply").expect(0)
    assert (take_calls(box), len(support.list_unit_changes(box))) == ([ran], 1)
    run(box, "apply").expect(0)
    assert f"'$(a) *' {path}" in run(box, "rollback").expect(0).stdout
    assert take_calls(box) == [] and not box.exists(path)


@pytest.mark.weekly
def test_a_new_or_corrected_command_is_planned_and_runs_once(box: Sandbox) -> None:
    content = "server = old-value\n"
    box.put("/etc/agent/main", content, 0o640)
    entry = format_file("/etc/agent/main", content=content, reload="cron")
    waiting = format_file("/etc/agent/password", secret=True) + 'run = ["/usr/local/bin/tool", "secret", "/dev/null"]\n'
    for word in ("new", "corrected"):
        install(box, entry + f'run = ["/usr/local/bin/tool", "{word}", "/dev/null"]\n', waiting)
        assert list_faults(run(box, "verify").expect(1)) == ["secret.missing"]
        box.forget_calls()
        assert f"\nrun /usr/local/bin/tool {word} /dev/null\n" in apply_as_planned(box)
        assert run(box, "apply").expect(0).changes == 0
        assert take_calls(box) == [f"<{word}></dev/null>"]
        assert support.list_unit_changes(box) == [["systemctl", "reload-or-try-restart", "cron"]]


@pytest.mark.weekly
def test_a_validator_waits_for_a_secret_file_of_the_same_unit(box: Sandbox) -> None:
    path, key = "/etc/agent/main", "/etc/agent/zz.key"
    commands = f'validate = ["cat", "%s", "{key}"]\nrun = ["/usr/local/bin/tool", "a", "{path}"]\n'
    entry = format_file(path, content="new\n", reload="cron") + commands
    secret = format_file(key, secret=True, restart="cron") + 'validate = ["cat", "%s"]\n'
    install(box, entry, secret.replace("cron", "other"))
    assert "relative names" in run(box, "apply").expect(1).stdout
    install(box, entry, secret)
    assert "while a secret file is missing" in apply_as_planned(box)
    assert (box.read(path), take_calls(box), support.list_unit_changes(box)) == (ORIGINAL, [], [])
    assert "file.differs" in list_faults(run(box, "verify").expect(1))
    support.run(box, "secret", f"file{key}", "--data-file", "/dev/stdin", stdin=b"key\n").expect(0)
    run(box, "apply").expect(0)
    assert (box.read(path), len(take_calls(box))) == ("new\n", 1)


@pytest.mark.parametrize("signal", ["TERM", "KILL"])
def test_an_interrupted_validator_leaves_no_copy_of_a_secret(box: Sandbox, signal: str) -> None:
    box.put("/usr/local/bin/interrupt", f"#!/bin/sh\nkill -{signal} $(cut -d ' ' -f 4 /proc/$PPID/stat)\n", 0o755)
    path = "/etc/agent/password"
    install(box, format_file(path, secret=True) + 'validate = ["/usr/local/bin/interrupt", "%s"]\n')
    words = ["secret", f"file{path}", "--data-file", "/dev/stdin"]
    assert box.run(["sh", support.PLACE, *words], stdin=b"hunter-two\n").status != 0
    if signal == "KILL":
        assert box.exists("/run/pvegen/validate/password")
        support.wait_for_lock_release(box)
        run(box, "apply").expect(0)
    assert box.run("grep -r -l hunter-two /var/lib/pvegen /var/log /run /etc/agent").stdout == ""


@pytest.mark.weekly
def test_our_own_link_can_become_a_file_again(box: Sandbox) -> None:
    box.run("cd /etc/agent && echo target >target && ln -s target foreign").check()
    before = box.tree("/etc/agent")
    install(box, format_file("/etc/agent/main", link="target"))
    run(box, "apply").expect(0)
    install(box, format_file("/etc/agent/foreign", content="a\n"))
    assert list_faults(run(box, "check").expect(78)) == ["file.not_plain"]
    install(box, format_file("/etc/agent/main", content="a\n"))
    apply_as_planned(box)
    assert box.run("cd /etc/agent && cat main target").stdout == "a\ntarget\n"
    assert read_attributes(box, "/etc/agent/main") == ["640 root:root"]
    run(box, "rollback").expect(0)
    assert box.tree("/etc/agent") == before


def test_the_commands_of_a_secret_show_no_output(box: Sandbox) -> None:
    path = "/etc/agent/password"
    install(box, format_file(path, secret=True) + format_commands(path))
    words = ("secret", f"file{path}", "--data-file", "/dev/stdin")
    output = support.run(box, *words, stdin=b"hunter-two bad\n").expect(1).stdout
    assert len(take_calls(box)) == 1 and not box.exists(path)
    output += support.run(box, *words, stdin=b"hunter-two\n").expect(0).stdout
    assert len(take_calls(box)) == 2
    assert "hunter" not in output
    assert box.run("grep -r -l hunter-two /var/lib/pvegen /var/log /run /etc/agent").stdout == f"{path}\n"


@pytest.mark.weekly
def test_a_failed_command_blocks_the_reload_until_it_leaves_the_description(box: Sandbox) -> None:
    entry = format_file("/etc/agent/main", reload="cron") + 'lines.server = "server = bad"\n'
    install(box, entry + 'run = ["/usr/local/bin/tool", "a", "/etc/agent/main"]\n')
    for _ in range(2):
        run(box, "apply").expect(1)
    assert (len(take_calls(box)), support.list_unit_changes(box)) == (2, [])
    install(box, entry)
    run(box, "apply").expect(0)
    assert (take_calls(box), len(support.list_unit_changes(box))) == ([], 1)
    run(box, "verify").expect(0)


@pytest.mark.weekly
def test_no_kind_of_entry_may_break_a_condition(box: Sandbox) -> None:
    path, broken = "/etc/apt/apt.conf.d/50agent", 'Acquire::Retries "3"\n'
    box.put(path, 'Acquire::Retries "1";\n')
    box.put("/etc/agent/apt", broken)
    for entry in ("lines.Acquire = 'Acquire::Retries \"3\"'\n", 'link = "/etc/agent/apt"\n'):
        install(box, format_file(path) + entry)
        assert list_faults(run(box, "check", step="files" if "lines" in entry else "apt-files").expect(78)) == [
            "condition.foreseen"
        ]
    script = "printf 'Acquire' >>" + path
    install(box, format_file(path) + f'lines.Acquire = "Acquire::Retries 2;"\nrun = ["sh", "-c", "{script}"]\n')
    assert "condition.reverted" in list_faults(run(box, "apply").expect(1))
    assert box.read(path) == 'Acquire::Retries "1";\n'
    box.remove(path)


@pytest.mark.weekly
def test_what_an_upgrade_brings_back_becomes_the_original(box: Sandbox, tmp_path: Path) -> None:
    def upgrade(version: str) -> None:
        files = {f"/etc/agent/{name}": f"server {version}\n" for name in ("job", "conf")}
        box.put("/root/agent.deb", packages.build(tmp_path, "agent", version, files).read_bytes())
        box.run("dpkg -i /root/agent.deb").check()

    upgrade("1")
    conf = format_file("/etc/agent/conf") + 'lines.server = "server mine"\n'
    install(box, format_file("/etc/agent/job", absent=True), conf)
    run(box, "apply").expect(0)
    box.put("/etc/agent/job", "written manually\n")
    assert list_faults(run(box, "apply").expect(78)) == ["file.by_hand"]
    upgrade("2")
    assert list_faults(run(box, "verify").expect(1)) == ["file.differs", "file.unwanted"]
    run(box, "apply").expect(0)
    assert (box.read("/etc/agent/conf"), box.exists("/etc/agent/job")) == ("server mine\n", False)
    run(box, "rollback").expect(0)
    assert box.run("cat /etc/agent/job /etc/agent/conf").stdout == "server 2\nserver 2\n"


@pytest.mark.weekly
def test_a_user_cannot_block_apply_in_their_own_directory(box: Sandbox) -> None:
    box.run("cd /etc/agent && chown daemon . && mkdir a b && ln -s main c").check()
    command = 'run = ["/usr/local/bin/tool", "a", "/dev/null"]\n'
    entries = (format_file("/etc/agent/a", absent=True) + command, format_file("/etc/agent/b", link="main"))
    install(box, *entries, format_file("/etc/agent/c") + 'lines.a = "a"\n', format_file("/etc/agent/d", link="main"))
    run(box, "apply").expect(0)
    assert box.read("/etc/agent/d") == ORIGINAL
    assert list_faults(run(box, "verify").expect(1)) == ["file.not_plain", "file.not_plain", "files.linked"]
    assert take_calls(box) == []


@pytest.mark.weekly
def test_a_file_that_sshd_needs_cannot_be_absent(box: Sandbox) -> None:
    first, second = (f"/etc/ssh/sshd_config.d/{name}.conf" for name in ("10-allow", "20-deny"))
    box.put(first, "PubkeyAuthentication yes\n")
    box.put(second, "PubkeyAuthentication no\n")
    install(box, format_file(first, absent=True))
    assert list_faults(run(box, "apply").expect(78)) == ["files.locks_out"]
    install(box, format_file(second, absent=True))
    run(box, "apply").expect(0)
    assert ["systemctl", "reload-or-try-restart", "ssh"] in box.calls("systemctl") and not box.exists(second)
    box.remove(first)


def test_a_plan_names_the_commands_of_a_missing_secret_file(box: Sandbox) -> None:
    path = "/etc/agent/password"
    install(box, format_file(path, secret=True, restart="cron") + format_commands(path))
    run(box, "plan", "/root/plan").expect(2)
    changes = parse_changes(box.read("/root/plan"))
    assert [line for change in changes for line in change.lines if line.startswith("run ")] == [
        "run /usr/local/bin/tool test /run/pvegen/validate/password",
        f"run /usr/local/bin/tool '$(a) *' {path}",
        "run systemctl daemon-reload",
        "run systemctl try-restart cron",
    ]
    assert all(change.is_conditional for change in changes)
    run(box, "apply", "--plan", "/root/plan").expect(0)
    assert take_calls(box) == [] and not box.exists(path)


def test_the_number_of_a_hidden_line_does_not_bind_the_plan(box: Sandbox) -> None:
    path = "/etc/agent/numbered.conf"
    box.put(path, ORIGINAL)
    install(box, format_file(path) + 'lines = { "server =" = "server = new" }\n')
    run(box, "plan", "/root/plan").expect(2)
    assert "\n@@ -2 +2,0 @@\n-(hidden)\n+server = new\n" in box.read("/root/plan")
    box.put(path, f"# Another line\n{ORIGINAL}")
    run(box, "apply", "--plan", "/root/plan").expect(0)
