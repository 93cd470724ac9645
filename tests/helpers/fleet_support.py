"""A repository with many sites that share the files of examples/fleet, and the reports of their visits."""

from __future__ import annotations

import io
import shutil
import subprocess
import tarfile
import time
from collections.abc import Sequence
from pathlib import Path

from helpers.receipt_support import append_digest, format_members
from pvegen.node_output.built import load_build
from pvegen.support.git import read_git_output

EXAMPLE = Path(__file__).parents[2] / "examples" / "fleet"
_SITE = """\
format = 3
include = ["common/people.toml", "common/hosts.toml"]
[cluster]
name = "{name}"
target = "pve-9"
commit_scripts = false
"""
_NODE = '[[node]]\nname = "{prefix}{index}"\naddress = "10.{number}.0.{index}/24"\n'


def write_fleet(folder: Path, count: int, nodes: int, node_prefix: str = "") -> list[str]:
    """Writes the descriptions site1.toml and so on, and returns the names of their clusters.

    With `node_prefix`, all sites have the same node names.
    """
    shutil.copytree(EXAMPLE / "common", folder / "common")
    names = [f"site{number}" for number in range(1, count + 1)]
    for number, name in enumerate(names, 1):
        prefix = node_prefix or f"{name}-"
        tables = [_NODE.format(prefix=prefix, number=number, index=index) for index in range(1, nodes + 1)]
        (folder / f"{name}.toml").write_text(_SITE.format(name=name) + "".join(tables))
    return names


def commit_all(folder: Path) -> str:
    """Commits the folder, and returns the commit's short ID."""
    git = ["git", "-C", str(folder), "-c", "user.name=Test", "-c", "user.email=test@example.org", "-c", "gc.auto=0"]
    for arguments in (["init", "-q"], ["add", "."], ["commit", "-q", "-m", "Change"]):
        subprocess.run([*git, *arguments], check=True)
    return subprocess.run([*git, "log", "-1", "--format=%h"], check=True, capture_output=True, text=True).stdout.strip()


def write_report(
    folder: Path,
    cluster: str,
    *,
    call: str = "verify",
    status: int = 0,
    more: Sequence[str] = (),
    is_signed: bool = False,
) -> Path:
    """Writes CLUSTER.report, as if all nodes had just run the scripts that are built now.

    The report of a signed bundle names the commit HEAD.
    """
    build, now = load_build(folder / "dist" / cluster), int(time.time())
    digests = build.digests
    header = f"pvegen-report 1\ncluster {cluster}\ncall {call}\nnode {build.order[0]}\nended {now}\n"
    if is_signed:
        header += f"commit {read_git_output(folder, 'rev-parse', 'HEAD')}"
    files = {"report": header.encode()}
    for node, script in digests.items():
        lines = [
            "pvegen-receipt 1", f"cluster {cluster}", f"node {node}", f"call {call}", f"status {status}",
            f"script {script}",
            f"pvegen {build.version}", "pve 9.2.11", "steps all", f"began {now} x", f"ended {now} x",
            "step requirements ok", "step all ok", f"members {format_members(*digests, cluster=cluster)}", *more,
        ]  # fmt: skip
        files[f"{node}.receipt"] = append_digest(lines)

    path = folder / f"{cluster}.report"
    with tarfile.open(path, mode="w", format=tarfile.USTAR_FORMAT) as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    return path
