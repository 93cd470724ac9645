"""update.sh does not show the password of an APT repository."""

from __future__ import annotations

from helpers.update_support import ScriptedNode

URL = "https://me:hunter2/x@mirror.example.org/debian"


def test_errors_commands_and_the_log_are_shown_without_credentials(node: ScriptedNode) -> None:
    log = node.write("update.log", f"Get:1 {URL} trixie\n")
    output = node.run(
        f"describe_apt_error 'E: Failed to fetch {URL}/dists/trixie/InRelease'; run true rpm {URL}; "
        f"systemctl() {{ :; }}; log={log}; follow_log"
    ).stdout
    assert "hunter2" not in output and output.count("https://(hidden)@mirror.example.org/debian") == 3
