"""update.sh does not show the password or token of an APT repository, nor a Ceph key."""

from __future__ import annotations

import subprocess

from helpers.password_samples import CEPH_KEYS
from helpers.update_support import ScriptedNode

URL = "https://me:hunter2/x@mirror.example.org/debian"


def test_errors_commands_and_the_log_are_shown_without_credentials(node: ScriptedNode) -> None:
    log = node.write("update.log", f"Get:1 {URL} trixie\n")
    output = node.run(
        f"describe_apt_error 'E: Failed to fetch {URL}/dists/trixie/InRelease'; run true rpm {URL}; "
        f"systemctl() {{ :; }}; log={log}; follow_log"
    ).stdout
    assert "hunter2" not in output and output.count("https://(hidden)@mirror.example.org/debian") == 3


def test_token_in_a_path_is_hidden_after_its_source_file_was_found(node: ScriptedNode) -> None:
    url = "https://vendor.example.org/hunter2/debian"
    source = node.write("etc/apt/sources.list.d/vendor.list", f"deb {url} trixie main\n")
    log = node.write("update.log", f"Get:1 {url} trixie\n  Redirection to {url}\nGet:2 file:/media/usb trixie")
    output = node.run(
        f"describe_apt_error 'E: Failed to fetch {url}/dists/trixie/InRelease'; "
        f"systemctl() {{ :; }}; log={log}; follow_log"
    ).stdout
    assert "hunter2" not in output and output.count("https://vendor.example.org/(hidden)/debian") == 3
    assert str(source) in output and "file:/media/usb" in output


def test_log_is_shown_while_it_grows(node: ScriptedNode) -> None:
    script = node.write("filter.sh", node.script + "hide_live_credentials\n")
    with subprocess.Popen(["sh", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdin and process.stdout
        for line in ("Unpacking agent", f"Get:1 {URL} trixie"):
            print(line, file=process.stdin, flush=True)
            assert process.stdout.readline() == line.replace("me:hunter2/x", "(hidden)") + "\n"


def test_failed_ceph_command_is_shown_without_the_key(node: ScriptedNode) -> None:
    node.mock("ceph", f"echo answer; echo 'type=key val={CEPH_KEYS[1]}: Malformed input' >&2; exit 5")
    result = node.run("run call_ceph osd unset noout")
    assert result.returncode == 5 and "answer" in result.stdout
    assert "val=(hidden): Malformed input" in result.stdout + result.stderr
