"""The script collect.sh of the Ceph recovery guide."""

from __future__ import annotations

import re
import textwrap
from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner

GUIDE = Path(__file__).parents[3] / "docs" / "ceph-recovery.md"


def format_tags(osd: int, *, is_encrypted: bool) -> str:
    tags = {"cluster_fsid": "ours", "osd_id": osd, "osd_fsid": f"fsid{osd}", "encrypted": int(is_encrypted)}
    tags |= {"block_uuid": f"uuid{osd}", "block_device": f"volume{osd}"}
    return ",".join(f"ceph.{name}={value}" for name, value in tags.items())


@pytest.mark.parametrize(("keys", "collected"), [("fsid1 key\n", ["1", "2"]), (None, ["2"])])
def test_an_osd_without_a_key_is_named_and_the_others_are_collected(
    tmp_path: Path, keys: str | None, collected: list[str]
) -> None:
    (script,) = re.findall(r"(?s)```sh\n( *set -e\n.*?) *```", GUIDE.read_text("utf-8"))
    shell = ShellRunner(tmp_path, script="")
    shell.write("/root/rebuild/fsid", "ours\n")
    if keys:
        shell.write("/root/rebuild/ceph-osd-keys", keys)
    shell.mock("lvs", "".join(f"echo {format_tags(osd, is_encrypted=osd < 2)}\n" for osd in range(3)))
    shell.mock("cryptsetup", '[ "$1" = close ] || [ "$(cat)" = key ]')
    for program in ("ceph-authtool", "ceph-bluestore-tool", "ceph-objectstore-tool"):
        shell.mock(program)

    result = shell.run(textwrap.dedent(script))
    assert result.status == 0
    assert re.findall(r"Collected osd\.(\d)", result.stdout) == collected
    assert re.findall(r"SKIPPED osd\.(\d)", result.stdout) == sorted({"0", "1"} - set(collected))
