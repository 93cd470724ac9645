"""Cases in which one host table depends on what another one does."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

from helpers import workstation
from helpers.runtime_support import mock_output, read_chapters


def test_the_login_keeps_its_ipv6_address_under_sudo(tmp_path: Path) -> None:
    script = workstation.get_renderer().get_runtime("none").text + read_chapters("sysctl")
    script += mock_output("ip", "2: vmbr0 inet6 fd00::1/64 scope global\n")
    script += 'need_failed() { echo "$2"; }; need_ipv6_unused net.ipv6.conf.all.disable_ipv6 1\n'
    (tmp_path / "script").write_text(script)
    login = {"PATH": os.environ["PATH"], "SSH_CONNECTION": "fd00::9 4000 fd00::1 22"}
    sudo = "env -u SSH_CONNECTION sh script; exit"
    done = subprocess.run(["sh", "-c", sudo], cwd=tmp_path, env=login, capture_output=True, text=True, check=True)
    assert done.stdout.startswith("sysctl.ipv6_used")
