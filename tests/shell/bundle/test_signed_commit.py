"""A signature names only a commit that pins its scripts, and `receipts` compares that commit with the history."""

from __future__ import annotations

import io
import json
import tarfile
import time
from pathlib import Path

import pytest
from helpers import workstation
from helpers.messages import has_command_message
from helpers.receipt_support import append_digest
from helpers.repository_support import Repository

from pvegen import __version__
from pvegen.main import run
from pvegen.node_output.built import load_build

pytestmark = [pytest.mark.needs("ssh-keygen"), pytest.mark.not_quick]

Capture = pytest.CaptureFixture[str]
MANIFEST = "dist/mypve/manifest.toml"
OTHER_CHECKSUM = f"sed -i '/all_nodes.sh/,$s/sha256 = \"/&0/' {MANIFEST}"
ADD_USER = """printf '[[user]]\\nname = "eve@pve"\\n' >>site/cluster.toml"""


@pytest.fixture
def repository(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Repository:
    """Enters a repository that has its description in a subfolder."""
    repository = Repository(tmp_path, workstation.describe_small_cluster("mypve", "pve-9", ["pve1"]))
    repository.run("mkdir site && mv cluster.toml site && ssh-keygen -q -t ed25519 -N '' -f key")
    repository.commit()
    monkeypatch.chdir(tmp_path)
    return repository


def sign() -> str:
    """Returns the commit in the signature, which `bundle --key` and `sign` must agree on."""
    commits = set()
    for command in (["bundle"], ["sign", "mypve.tar"]):
        assert run([*command, "--key", "key"]) == 0
        commits.add(Path("mypve.tar.sig").read_text().partition("Z ")[2].split()[0])
    [commit] = commits
    return commit


@pytest.mark.ci
@pytest.mark.parametrize(
    ("edit", "warning"),
    [
        ("echo >README", ""),
        ("rm -r dist", ""),
        (f"echo text >{MANIFEST}", ""),
        (f"sed -i 's/$/\\r/' {MANIFEST}", ""),
        (OTHER_CHECKSUM, "uncommitted_build"),
        (f"{OTHER_CHECKSUM} && sed -i '/^pvegen /s/{__version__}/0.10.9/' {MANIFEST}", "uncommitted_version"),
    ],
    ids=["same build", "untracked build", "no manifest", "Windows line endings", "other scripts", "other version"],
)
def test_a_commit_with_other_scripts_is_not_named(
    repository: Repository, capsys: Capture, edit: str, warning: str
) -> None:
    repository.run(f"{edit} && git add -A && git commit -q -m edit && git restore --source HEAD~ dist")
    commit, errors = sign(), capsys.readouterr().err
    if warning:
        assert commit == "uncommitted" and has_command_message(errors, "bundle", warning, file=MANIFEST)
    else:
        assert commit == repository.run("git rev-parse HEAD").strip() and errors == ""


def test_an_edited_or_missing_description_is_named(repository: Repository, capsys: Capture) -> None:
    repository.run("echo '# A comment' >>site/cluster.toml")
    assert sign() == "uncommitted"
    assert has_command_message(capsys.readouterr().err, "bundle", "uncommitted_file", file="site/cluster.toml")
    repository.run("rm -r site")
    assert sign() == "unknown"
    assert has_command_message(capsys.readouterr().err, "build", "description_missing")


def test_an_edit_inside_a_submodule_is_named(repository: Repository, capsys: Capture) -> None:
    repository.run("git init -q site/shared && echo '# A comment' >site/shared/users.toml")
    repository.run("cd site/shared && git add . && git -c user.name=a -c user.email=a@example.org commit -qm add")
    repository.run("""sed -i '1i include = ["shared/users.toml"]' site/cluster.toml""")
    repository.commit()
    assert sign() == repository.run("git rev-parse HEAD").strip()
    repository.run("echo '# An edit' >>site/shared/users.toml")
    assert sign() == "uncommitted"
    assert has_command_message(capsys.readouterr().err, "bundle", "uncommitted_file", file="site/shared")


def test_a_commit_without_the_custom_snippet_of_the_build_is_not_named(repository: Repository, capsys: Capture) -> None:
    repository.run("mkdir -p custom/steps && echo 'step_time() { :; }' >custom/steps/time.sh")
    repository.run(f"echo {__version__} >custom/VERSION")
    assert run(["build", "site/cluster.toml", "--snippets", "custom", "--no-lint"]) == 0
    repository.run("git add dist && git commit -q -m build")
    assert sign() == "uncommitted"
    assert has_command_message(capsys.readouterr().err, "bundle", "uncommitted_file", file="custom/steps/time.sh")


def write_report(commit: str, ended: int = 1795623992) -> None:
    header = f"pvegen-report 1\ncluster mypve\ncall verify\nnode pve1\nended {ended}\ncommit {commit}\n"
    script = load_build(Path("dist/mypve")).digests["pve1"]
    lines = ["pvegen-receipt 1", "cluster mypve", "node pve1", "call verify", "status 0", f"script {script}"]
    receipt = append_digest([*lines, "steps all", f"ended {ended} x", "step all ok"])
    with tarfile.open("mypve.report", "w", format=tarfile.USTAR_FORMAT) as archive:
        for name, content in (("report", header.encode()), ("pve1.receipt", receipt)):
            member = tarfile.TarInfo(name)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))


REVERT = f"{ADD_USER} && git commit -qam add && git revert --no-edit HEAD"


@pytest.mark.parametrize(
    ("history", "is_outdated"),
    [
        (REVERT, True),
        (
            f"git switch -qc work && {ADD_USER} && git commit -qam add && git switch -q main"
            " && git merge --no-ff -m merge work && git revert --no-edit -m 1 HEAD",
            True,
        ),
        ("echo '# A comment' >>site/cluster.toml && git commit -qam comment", False),
        ("git mv site/cluster.toml . && git commit -qm move", False),
        ("rm -rf .git", False),
    ],
    ids=["reverted", "reverted merge", "comment", "moved", "no repository"],
)
@pytest.mark.parametrize("is_signed", [True, False])
def test_a_report_from_before_a_change_does_not_pass(
    repository: Repository, capsys: Capture, history: str, is_outdated: bool, is_signed: bool
) -> None:
    write_report(repository.run("git rev-parse HEAD").strip() if is_signed else "unknown")
    assert run(["receipts", "mypve.report"]) == 0
    repository.run(history)
    capsys.readouterr()
    assert run(["receipts", "mypve.report", "--format", "json"]) == is_outdated
    assert [action["code"] for action in json.loads(capsys.readouterr().out)["next"]] == ["next_outdated"] * is_outdated


def test_a_report_from_after_a_revert_passes_also_beside_the_old_one(repository: Repository) -> None:
    write_report(repository.run("git rev-parse HEAD").strip())
    repository.run(f"mv mypve.report old.report && {REVERT}")
    for commit in (repository.run("git rev-parse HEAD").strip(), "unknown"):
        write_report(commit, ended=int(time.time()) + 1)
        assert run(["receipts", "old.report", "mypve.report"]) == 0


def test_a_clock_that_is_behind_does_not_outdate_a_report(repository: Repository) -> None:
    repository.run(ADD_USER)
    assert run(["build", "site/cluster.toml", "--no-lint"]) == 0
    repository.commit()
    write_report("unknown")
    assert run(["receipts", "mypve.report"]) == 0


def test_receipts_warns_of_a_commit_that_the_clone_lacks(repository: Repository, capsys: Capture) -> None:
    write_report("a" * 40)
    assert run(["receipts", "mypve.report"]) == 0
    assert has_command_message(capsys.readouterr().err, "cluster_report", "unknown_commit")


def test_one_commit_gives_one_archive_with_its_date(repository: Repository, capsys: Capture) -> None:
    def pack(*options: str) -> bytes:
        assert run(["bundle", *options]) == run(["verify-bundle", "mypve.tar", "--no-signature"]) == 0
        return Path("mypve.tar").read_bytes()

    repository.run("GIT_COMMITTER_DATE='2026-03-01T12:30:00+03:00' git commit -q --amend --no-edit")
    head = repository.run("git rev-parse HEAD").strip()
    assert f"pvegen-commit 1 2026-03-01T09:30:00Z {head}\n".encode() in pack()
    assert pack() == pack("--key", "key")

    repository.run("echo '# A comment' >>site/cluster.toml")
    capsys.readouterr()
    assert f"pvegen-commit 1 2026-03-01T09:30:00Z {head} uncommitted\n".encode() in pack()
    assert pack() == pack() and capsys.readouterr().err == ""

    repository.run("git checkout -q --orphan empty")
    assert b"  COMMIT.txt\n" not in pack()
