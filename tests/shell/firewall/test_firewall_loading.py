"""The question whether a node has loaded its rules. Shell functions answer in place of the daemons."""

from __future__ import annotations

import subprocess
from functools import cache
from pathlib import Path

import pytest
from helpers.library_support import write_files
from helpers.runtime_support import mock_output, read_chapters, run_runtime

RULE = "IN ACCEPT -source +sdn/web-all"
COMPILED = "ipset cmdlist:\n{}\niptables cmdlist:\n{}\nebtables cmdlist:\ncreate PVEFW-FORWARD (x)\ndetected changes\n"
NODE = """
systemctl() { echo active; }
journalctl() { :; }
sleep() { :; }
nft() { :; }
"""


@cache
def render_probe() -> str:
    return run_runtime(f"{read_chapters('firewall')}firewall_records='rule {RULE}'; print_firewall_probe")


def probe(root: Path, functions: str, files: dict[str, str]) -> tuple[int, str]:
    """Returns the probe's exit status and output. The files are below `root`, and executable."""
    for path in write_files(root, files).rglob("*"):
        path.chmod(0o755)
    program = render_probe().replace("pve-firewall compile", "compile")
    for folder in ("/etc/pve/", "/usr/libexec/", "/run/", "/var/lib/"):
        program = program.replace(folder, f"{root}{folder}")
    script = f"PATH={root}/bin:$PATH\n{NODE}{functions}\n{program}"
    done = subprocess.run(["sh", "-c", script], capture_output=True, text=True, check=False)
    assert done.stderr == ""
    return done.returncode, done.stdout


def test_pending_rules_are_reported_with_the_error_of_iptables(tmp_path: Path) -> None:
    files = {"var/lib/pve-firewall/ip4cmdlist": "invalid port\n", "bin/iptables-restore": "#!/bin/sh\ncat >&2\n"}
    assert probe(tmp_path, mock_output("compile", COMPILED.format("", "exists PVEFW-HOST-IN (x)")), files) == (0, "")
    pending = mock_output("compile", COMPILED.format("", "update PVEFW-HOST-IN (x)"))
    assert probe(tmp_path, pending, files) == (2, "pending: update PVEFW-HOST-IN\ninvalid port\n")


def test_a_stopped_daemon_or_a_failed_compilation_is_not_loaded(tmp_path: Path) -> None:
    assert probe(tmp_path, "systemctl() { echo inactive; false; }", {}) == (2, "pve-firewall: inactive\n")
    assert probe(tmp_path, mock_output("compile", "can't lock file\n"), {}) == (2, "can't lock file\n")


@pytest.mark.parametrize(("line", "status"), [(2, 0), (3, 1)])
def test_a_skipped_rule_counts_only_if_it_is_described(tmp_path: Path, line: int, status: int) -> None:
    files = {"cluster.fw": f"[RULES]\nIN ACCEPT -source nobody\n{RULE} # secret\n"}
    warning = f"{tmp_path}/cluster.fw (line {line}) - errors in rule parameters: {RULE} # secret\n  source: no such\n"
    found, output = probe(tmp_path, mock_output("compile", warning + COMPILED.format("", "")), files)
    assert (found, output) == (status, warning.replace(" # secret", "") * status)


@pytest.mark.parametrize(
    ("members", "status"),
    [(["10.1.0.1/24"], 0), (["10.2.0.1/24"], 2), (["10.1.0.1/24", "10.1.0.0/24"], 2), ([], 2)],
)
def test_an_ip_set_is_compared_without_host_bits(tmp_path: Path, members: list[str], status: int) -> None:
    ipset = '#!/bin/sh\nif [ "$1" = save ]; then echo add PVEFW-0-a-v4 10.1.0.0/24; else [ "$4" = 10.1.0.1/24 ]; fi\n'
    pending = "update PVEFW-0-a-v4 (x)\n" + "".join(f"\tadd PVEFW-0-a-v4 {member}\n" for member in members)
    assert probe(tmp_path, mock_output("compile", COMPILED.format(pending, "")), {"bin/ipset": ipset})[0] == status


NFTABLES = {"etc/pve/local/host.fw": "[OPTIONS]\nnftables: 1\n", "usr/libexec/proxmox/proxmox-firewall": ""}
ERROR = "error updating firewall rules: invalid rule: IN DROP"


@pytest.mark.parametrize(
    ("functions", "files", "output"),
    [
        ("", {}, ""),
        (mock_output("journalctl", f"{ERROR} # secret # 2\n"), {}, f"{ERROR}\n"),
        ("", {"run/proxmox-nftables-firewall-force-disable": ""}, "pending: proxmox-firewall\n"),
        ('systemctl() { echo failed; [ "$2" = pve-firewall ]; }', {}, "proxmox-firewall: failed\n"),
        ("nft() { echo no table >&2; false; }", {}, "nft: no table\n"),
        ("nft() { false; }", {"etc/pve/local/host.fw": "[OPTIONS]\nnftables: 1\nenable: 0\n"}, ""),
    ],
)
def test_nftables_is_judged_by_its_own_daemon(
    tmp_path: Path, functions: str, files: dict[str, str], output: str
) -> None:
    assert probe(tmp_path, functions, NFTABLES | files) == (2 if output else 0, output)
