"""An alert about an ACME certificate comes only after its renewal was due."""

import subprocess
from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner

CERTIFICATE = "/etc/pve/local/pveproxy-ssl.pem"


@pytest.mark.parametrize(
    ("lifetime", "has_domains", "days"),
    [(90, True, 21), (64, True, 16), (45, True, 11), (6, True, 1), (45, False, 21)],
)
def test_the_scheduled_check_follows_the_lifetime(tmp_path: Path, lifetime: int, has_domains: bool, days: int) -> None:
    shell = ShellRunner(tmp_path)
    shell.write("/etc/pve/local/config", "acmedomain0: pve1.example.org\n" * has_domains)
    request = f"openssl req -x509 -newkey ed25519 -nodes -subj /CN=pve1 -days {lifetime}".split()
    files = ["-keyout", str(tmp_path / "key"), "-out", str(shell.get_path(CERTIFICATE))]
    subprocess.run([*request, *files], capture_output=True, check=True)
    shell.record("openssl")
    shell.run("call=verify watching=yes; expect_lasting_certificates")
    assert shell.list_calls("openssl")[-1].endswith(f"-checkend {days * 86400}")
