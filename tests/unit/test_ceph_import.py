"""`pvegen import` of Ceph's pools: the probe's function on the mock of `ceph`, and the description made of its output."""

from __future__ import annotations

import os
import subprocess
import tomllib
from pathlib import Path

from import_facts_support import text_of, with_lines
from scripts.ceph_support import MockCeph

from pvegen.probe.script import build_probe_script
from pvegen.shell.call_graph import split_functions


def import_ceph(ceph: MockCeph) -> str:
    ceph.conf.write_text("[global]\n\tpublic_network = 10.0.0.0/24\n")
    probe = dict(split_functions(build_probe_script()))
    script = f"{probe['fact']}{probe['print_ceph']}print_ceph".replace("/etc/pve/ceph.conf", str(ceph.conf))
    script = script.replace("/dev/disk/by-id", str(ceph.conf.parent / "no-disks")).replace(
        "/var/lib/ceph", str(ceph.conf.parent)
    )
    done = subprocess.run(
        ["sh", "-c", script],
        capture_output=True,
        text=True,
        check=True,
        env={"PATH": f"{ceph.conf.parent}:{os.defpath}"},
    )
    return text_of(with_lines(*done.stdout.splitlines(), "ceph mon pve1"))


def test_an_erasure_coded_pool_is_named_in_a_comment_only(tmp_path: Path) -> None:
    ceph = MockCeph(tmp_path / "ceph")
    ceph.run("osd pool create bulk 1 1 erasure").check()
    ceph.run("osd pool application enable bulk rbd").check()
    text = import_ceph(ceph)
    assert tomllib.loads(text)["ceph"]["pools"] == ["guests"]
    assert "# The erasure-coded pool bulk is left unchanged" in text


def test_import_says_that_ceph_does_not_answer(tmp_path: Path) -> None:
    ceph = MockCeph(tmp_path / "ceph")
    ceph.run("mock stop mon.pve2").check()
    ceph.run("mock stop mon.pve3").check()
    assert "# Ceph did not answer, so its pools are missing here." in import_ceph(ceph)
