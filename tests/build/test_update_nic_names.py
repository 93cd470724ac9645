"""update.sh pins the names of NICs before a new kernel or systemd can change them."""

from __future__ import annotations

import subprocess
from pathlib import Path

from update_support import build_script


def test_nics_keep_their_names(tmp_path: Path) -> None:
    """By the address that is burned in; it stops where another name is waiting for the next boot."""
    net, links = tmp_path / "net", tmp_path / "links"
    for name, files in {
        "eno1": {"address": "02:00:00:00:00:aa", "bonding_slave/perm_hwaddr": "02:00:00:00:00:01", "device/vendor": ""},
        "eno2": {"address": "02:00:00:00:00:aa", "bonding_slave/perm_hwaddr": "02:00:00:00:00:02", "device/vendor": ""},
        "eno2v0": {"address": "02:00:00:00:00:03", "device/physfn/vendor": ""},
        "eth0": {"address": "02:00:00:00:00:04", "device/vendor": ""},
        "vmbr0": {"address": "02:00:00:00:00:aa"},
    }.items():
        for path, text in files.items():
            (net / name / path).parent.mkdir(parents=True, exist_ok=True)
            (net / name / path).write_text(f"{text}\n")
    script = build_script(tmp_path, target="pve-9").replace('\nmain "$@"\n', "\npin_nic_names\n")
    for there, here in (("/sys/class/net", net), ("/usr/local/lib/systemd/network", links), ("/etc/systemd/network", tmp_path / "etc")):
        script = script.replace(there, str(here))

    def keep() -> subprocess.CompletedProcess[str]:
        return subprocess.run(["sh", "-c", script], capture_output=True, text=True, check=False)

    assert keep().returncode == 0
    assert sorted(path.name for path in links.iterdir()) == ["50-pve-eno1.link", "50-pve-eno2.link"]
    assert (links / "50-pve-eno2.link").read_text() == "[Match]\nMACAddress=02:00:00:00:00:02\nType=ether\n\n[Link]\nName=eno2\nAlternativeNamesPolicy=database onboard slot path\n"
    assert keep().returncode == 0
    (links / "50-pve-eno1.link").write_text("[Match]\nMACAddress=02:00:00:00:00:01\nType=ether\n\n[Link]\nName=nic0\n")
    done = keep()
    assert done.returncode == 78 and "eno1 may have another name after a boot" in done.stderr
