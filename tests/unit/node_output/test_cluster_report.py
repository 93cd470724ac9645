"""`pvegen receipts`, `plan` and `pull --facts` read the report of all_nodes.sh."""

from __future__ import annotations

import io
import json
import random
import tarfile
from contextlib import suppress
from pathlib import Path

import pytest
from helpers.import_facts_support import extend_facts
from helpers.pull_support import HEAD
from helpers.run_support import build_receipt
from helpers.saved_plan_support import build_plan

from pvegen.commands.workflow import pulling
from pvegen.main import run
from pvegen.messages.errors import UserError
from pvegen.node_output import built, cluster_report
from pvegen.node_output.receipts.summary import Build

Capture = pytest.CaptureFixture[str]
HEADER = b"pvegen-report 1\ncluster mypve\ncall plan\nnode pve2\nended 1795623992 2026-11-25T16:26:32Z\n"
DATE = "2026-11-25 16:26 UTC"
FILES = {
    **{f"{node}.receipt": build_receipt(node, "verify", "a" * 64) for node in ("pve1", "pve2")},
    **{f"{node}.plan": build_plan(node, f"change access object group/{node}") for node in ("pve1", "pve2")},
    "pve1.facts": extend_facts().encode(),
}


def pack(files: dict[str, bytes], header: bytes = HEADER, kind: bytes = tarfile.REGTYPE) -> bytes:
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w", format=tarfile.USTAR_FORMAT) as archive:
        for name, content in [("report", header), *files.items()]:
            member = tarfile.TarInfo(name)
            member.size, member.type = len(content), kind
            archive.addfile(member, io.BytesIO(content))
    return stream.getvalue()


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    for name, content in (FILES | {"mypve.report": pack(FILES), "cluster.toml": HEAD.encode()}).items():
        Path(name).write_bytes(content)


@pytest.mark.parametrize(("command", "kind"), [("receipts", "receipt"), ("plan", "plan")])
def test_a_report_gives_its_date_and_the_output_of_its_files(command: str, kind: str, capsys: Capture) -> None:
    status, expected = run([command, f"pve1.{kind}", f"pve2.{kind}"]), capsys.readouterr().out
    assert run([command, "mypve.report"]) == status
    heading, _, rest = capsys.readouterr().out.partition("\n\n")
    assert DATE in heading and rest == expected
    run([command, "mypve.report", "--format", "json"])
    output = capsys.readouterr()
    assert json.loads(output.out)["cluster"] == "mypve" and DATE in output.err


@pytest.mark.parametrize(("signed", "commit"), [("a1" * 20, "a1" * 20), ("uncommitted", ""), ("--all", "")])
def test_a_report_names_only_a_commit_id(signed: str, commit: str) -> None:
    report = cluster_report.parse_report("file", pack({}, HEADER + f"commit {signed}\n".encode()))
    assert report.commit == commit and report.format_heading().endswith(commit[:12] or DATE)


@pytest.mark.not_quick
def test_pull_names_a_described_user_that_the_report_lacks(monkeypatch: pytest.MonkeyPatch, capsys: Capture) -> None:
    monkeypatch.setattr(pulling, "can_ask", lambda: True)
    assert run(["pull", "--facts", "mypve.report"]) == 0
    description = HEAD + '[[user]]\nname = "carl@pam"\n'
    Path("cluster.toml").write_text(description)
    assert run(["pull", "--facts", "mypve.report"]) == 4
    output = capsys.readouterr().out
    assert DATE in output and "user/carl@pam" in output and Path("cluster.toml").read_text() == description


@pytest.mark.parametrize("command", ["receipts", "plan", "pull --facts"])
def test_a_report_without_the_needed_files_is_an_error(command: str) -> None:
    Path("mypve.report").write_bytes(pack({}))
    with pytest.raises(UserError, match="report has no "):
        run([*command.split(), "mypve.report"])


def test_a_damaged_member_is_named(capsys: Capture) -> None:
    Path("mypve.report").write_bytes(pack(FILES | {name: FILES[name][:-9] for name in ("pve2.receipt", "pve2.plan")}))
    assert run(["receipts", "mypve.report"]) == 1 and "mypve.report:pve2.receipt" in capsys.readouterr().err
    with pytest.raises(UserError, match=r"mypve\.report:pve2\.plan"):
        run(["plan", "mypve.report"])


def test_only_flat_archives_of_a_known_format_and_size_are_read(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(cluster_report, "MAX_SIZE", 20_000)
    for data, reason in (
        (pack({"../pve1.plan": b""}), "damaged"),
        (pack({"report": HEADER}), "damaged"),
        (pack({}, kind=tarfile.SYMTYPE), "damaged"),
        (pack({}, HEADER.replace(b"ended ", b"ended " + b"9" * 30)), "damaged"),
        (pack({}, b"pvegen-report 2\n"), "newer"),
        (pack({"pve1.plan": bytes(20_000)}), "too large"),
    ):
        with pytest.raises(UserError, match=reason):
            cluster_report.parse_report("file", data)


def test_a_truncated_or_changed_report_never_loses_a_file_silently() -> None:
    data, chosen = pack(FILES), random.Random(1)
    length = len(data.rstrip(b"\0"))
    for end in range(0, length, 256):
        with pytest.raises(UserError):
            cluster_report.parse_report("file", data[:end])
    for _ in range(300):
        changed = bytearray(data)
        changed[chosen.randrange(length)] = chosen.randrange(256)
        with suppress(UserError):
            assert cluster_report.parse_report("file", bytes(changed)).files.keys() == FILES.keys()


@pytest.mark.parametrize("size", [0, 511, 512, 513, 1024])
def test_a_member_may_end_anywhere_in_a_block(size: int) -> None:
    files = {"pve1.plan": b"x" * size, "pve2.plan": b"next"}
    assert cluster_report.parse_report("report", pack(files)).files == files


@pytest.mark.parametrize(
    ("has_signers", "header_line", "command"),
    [
        (True, b"", "pvegen-bundle /usb/mypve.tar"),
        (True, b"launcher missing\n", "sh all_nodes.sh apply"),
        (False, b"", "sh all_nodes.sh apply"),
    ],
)
@pytest.mark.parametrize("form", ["text", "json"])
def test_the_advice_for_a_report_names_the_bundle_command(
    has_signers: bool, header_line: bytes, command: str, form: str, monkeypatch: pytest.MonkeyPatch, capsys: Capture
) -> None:
    Path("mypve.report").write_bytes(pack(FILES, HEADER + header_line))
    nodes = ["pve1", "pve2"]
    other_build = Build("mypve", nodes, dict.fromkeys(nodes, "b" * 64), {}, has_signers=has_signers)
    monkeypatch.setattr(built, "find_build", lambda cluster: other_build)
    monkeypatch.setattr("pvegen.commands.receipt_input.find_edited_description", lambda folder: "")
    monkeypatch.setattr("pvegen.commands.receipt_input.find_build_in_history", lambda *arguments: None)
    for file, right, wrong in (("mypve.report", command, "sh pve1.sh"), ("pve1.receipt", "sh pve1.sh", command)):
        assert run(["receipts", file, "--format", form]) == 1
        advice = " ".join(capsys.readouterr().out.split())
        assert right in advice and wrong not in advice
