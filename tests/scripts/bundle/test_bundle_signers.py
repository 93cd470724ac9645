"""Tests [bundle] on a node, with OpenSSH's ssh-keygen: the launcher, a key rotation, and the undo."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest
from sandbox import Sandbox

from pvegen.bundle.archive import pack_tar
from pvegen.bundle.contents import Bundle
from pvegen.bundle.signature import compute_fingerprint, create_signatures
from pvegen.main import run
from pvegen.probe.script import build_probe_script
from scripts import support
from scripts.plan_support import apply_plan, make_plan

pytestmark = [pytest.mark.sandbox, pytest.mark.needs("ssh-keygen")]

BASE = 'format = 3\n[cluster]\nname = "mypve"\ntarget = "pve-9"\n[[node]]\nname = "pve1"\naddress = "10.0.0.251/24"\n'
ONLY = ("--only", "bundle")
LAUNCHER, MEDIUM = "/usr/local/sbin/pvegen-bundle", "/root/usb stick"
ALL_NODES = b'read -r answer; echo "ran $* from $PVEGEN_BUNDLE in $PWD: $answer"; exit 4\n'


def create_key(path: Path) -> str:
    subprocess.run(
        ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", f"{path.name} at work", "-f", path], check=True
    )
    return path.with_suffix(".pub").read_text().strip()


def describe(box: Sandbox, *signers: str) -> None:
    table = f"[bundle]\nsigners = {json.dumps(signers)}\n" if signers else ""
    box.put(support.PLACE, support.build(BASE + table)["pve1"])


def carry_bundle(box: Sandbox, key: Path, cluster: str = "mypve") -> None:
    data = pack_tar(Bundle(cluster, {"all_nodes.sh": ALL_NODES}))
    box.put(f"{MEDIUM}/b.tar", data)
    box.put(f"{MEDIUM}/b.tar.sig", create_signatures([data], key)[0])


def expect_run(box: Sandbox, arguments: str, passed: str) -> None:
    done = box.run(f"cd '{MEDIUM}'; echo yes | {LAUNCHER} b.tar {arguments}; echo $?; ls /run | grep pvegen-bundle")
    _signer, warning, *lines = done.stdout.splitlines()
    assert "without signed dates" in warning
    assert lines == [f"ran {passed} from {MEDIUM}/b.tar in {MEDIUM}: yes", "4"], done.stderr


def expect_refusal(box: Sandbox, reason: str) -> None:
    done = box.run(f"{LAUNCHER} '{MEDIUM}/b.tar'; echo $?; ls /run | grep pvegen-bundle")
    assert done.stdout == "1\n" and reason in " ".join(done.stderr.split())


def test_the_launcher_runs_only_intact_bundles_of_the_described_signers(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    anna, boris = create_key(tmp_path / "anna"), create_key(tmp_path / "boris")
    with Sandbox("pve-9:iso-lvm", "pve1") as box:
        describe(box, anna)
        support.apply(box, *ONLY).expect(0)
        box.run(f"mkdir '{MEDIUM}'").check()
        expect_refusal(box, "Is the medium mounted?")
        carry_bundle(box, tmp_path / "anna")
        expect_run(box, "", "apply")
        box.put(f"{MEDIUM}/b.tar.sig", box.read(f"{MEDIUM}/b.tar.sig").replace("\n", " \r\n").encode("utf-16"))
        expect_run(box, "--node pve1", "apply --node pve1")
        box.run(f"sed -i 's/exit 4/exit 5/' '{MEDIUM}/b.tar'").check()
        box.put(f"{MEDIUM}/mypve.report", "call verify\n")
        expect_refusal(box, "does not match its signature")
        assert box.exists(f"{MEDIUM}/mypve.report.old") and not box.exists(f"{MEDIUM}/mypve.report")
        carry_bundle(box, tmp_path / "anna", "other")
        box.put("/root/mypve.report", "call verify\n")  # as after a run from a read-only medium
        expect_refusal(box, "/root/mypve.report is from an earlier run")
        assert box.read("/root/mypve.report") == "call verify\n"
        expect_refusal(box, "not a bundle of this cluster")
        carry_bundle(box, tmp_path / "boris")
        expect_refusal(box, "unknown or retired key")

        describe(box, boris)
        verified = box.run(f"sh {support.PLACE} verify --only bundle").stdout
        assert f"# access: bundle-signer/{compute_fingerprint(anna)}" in verified
        (tmp_path / "pve1.plan").write_text(make_plan(box, *ONLY))
        run(["plan", str(tmp_path / "pve1.plan")])
        decisions = " ".join(capsys.readouterr().out.partition("pve1: 2 changes")[2].split())
        assert f"root, for bundles signed by {compute_fingerprint(boris)} boris at work" in decisions
        assert f"bundle-signer/{compute_fingerprint(anna)} (anna at work)" in decisions
        apply_plan(box, *ONLY).expect(0)
        expect_run(box, "verify", "verify")
        carry_bundle(box, tmp_path / "anna")
        expect_refusal(box, "unknown or retired key")

        (tmp_path / "pve1.facts").write_text(box.run("sh -s", stdin=build_probe_script().encode()).stdout)
        run(["import", str(tmp_path / "pve1.facts"), "-o", str(tmp_path / "imported.toml")])
        imported = (tmp_path / "imported.toml").read_text()
        assert boris in imported and anna not in imported and "retire" not in "".join(capsys.readouterr())

        describe(box)
        support.apply(box, *ONLY).expect(0)
        box.run(f"test ! -e {LAUNCHER} && test ! -s {support.STATE}/mypve/bundle-signers").check()
