"""With `commit_scripts = false`, independent changes merge, and the guards hold without committed checksums."""

from __future__ import annotations

import json
import re
import sys
from pathlib import Path

import pytest
from helpers import workstation
from helpers.independent_changes import CHANGES, CLUSTER, commit_on_branch
from helpers.messages import has_command_message
from helpers.receipt_support import build_receipt_bytes
from helpers.repository_support import Repository
from helpers.saved_plan_support import build_plan
from history import get_release_sources

from pvegen import __version__
from pvegen.messages.errors import EXIT_CHANGES, EXIT_FAILURE
from pvegen.node_output.built import load_build
from pvegen.output import ownership
from pvegen.output.previous import read_previous_build

pytestmark = [pytest.mark.not_quick, pytest.mark.ci]

BUILD = ("build", "--no-lint")
CHECK = (*BUILD, "--check")
COMMITTED = {".gitattributes", "manifest.toml", "parts/VERSION", *(f"parts/node-pve{n}.sh" for n in (1, 2, 3))}
NEW_NODE = ("# More tables", '\n[[node]]\nname = "pve4"\naddress = "10.0.0.4/24"')
UNRELATED_REMARKS = ("clock_ahead", "other_cluster")
LAST_RELEASE_WITH_CHECKSUMS = "96c9e42d7"


@pytest.fixture
def repository(tmp_path: Path) -> Repository:
    return Repository(tmp_path, CLUSTER)


def read_digest(repository: Repository) -> str:
    return load_build(repository.place / "dist/office").digests["pve1"]


def list_remarks(repository: Repository, digest: str, version: str = __version__) -> list[str]:
    """Returns what `receipts` says about a node that has run the script with this digest."""
    (repository.place / ".git/receipt").write_bytes(
        build_receipt_bytes(cluster="office", script=digest, pvegen=version)
    )
    report = json.loads(repository.pvegen("receipts", ".git/receipt", "--format", "json", status=EXIT_FAILURE))
    return [remark["code"] for remark in report["contradictions"] if remark["code"] not in UNRELATED_REMARKS]


def test_five_changes_merge_without_a_new_build(repository: Repository) -> None:
    for branch, (old, new) in CHANGES.items():
        commit_on_branch(repository, branch, old, new)
    repository.run("git switch -q main")
    for branch in CHANGES:
        repository.run(f"git merge --no-edit {branch}")
    repository.run("git clean -qfdx")
    repository.pvegen(*CHECK)

    files = workstation.read_tree(repository.place / "dist/office")
    assert set(files) == COMMITTED
    assert [name for name in files if re.search(rb"\b[0-9a-f]{16,}\b", files[name])] == ["parts/VERSION"]
    assert repository.run("git log --oneline -- dist/office/parts/VERSION").count("\n") == 1


def test_edits_of_distant_lines_of_a_file_or_a_step_merge(repository: Repository) -> None:
    for name in ("site.conf", "site.sh"):
        repository.run(f"seq -f '# line %g' 30 >{name}")
    repository.run("echo need_packages dpkg >>site.sh")
    tables = '[[file]]\npath = "/etc/site.conf"\nsource = "site.conf"\n[[step]]\nname = "site"\nscript = "site.sh"'
    commit_on_branch(repository, "sources", "# More tables", tables)
    for line in (2, 27):
        repository.run(f"git switch -q -c line{line} sources && sed -i '{line}s/$/ edited/' site.conf site.sh")
        repository.pvegen(*BUILD)
        repository.commit()
    repository.run("git merge --no-edit line2 && git clean -qfdx")
    repository.pvegen(*CHECK)


def test_a_new_node_is_stale_after_another_merge(repository: Repository) -> None:
    commit_on_branch(repository, "zone", *CHANGES["zone"])
    commit_on_branch(repository, "node", *NEW_NODE)
    repository.run("git merge --no-edit zone")
    checked = repository.pvegen(*CHECK, status=EXIT_CHANGES)
    assert has_command_message(checked, "build", "differs", path="dist/office/parts/node-pve4.sh")


def test_a_conflict_in_a_part_is_named_and_resolved(repository: Repository) -> None:
    commit_on_branch(repository, "user", *CHANGES["user"])
    commit_on_branch(repository, "pool", "# More tables", '[[pool]]\nname = "office"')
    repository.run("git merge user", status=1)
    assert "manifest.toml" not in repository.run("git ls-files --unmerged")
    assert has_command_message(repository.pvegen(*CHECK, status=EXIT_CHANGES), "build", "conflict")
    assert has_command_message(repository.pvegen(*BUILD), "build", "conflict_resolved")
    repository.commit()
    repository.pvegen(*CHECK)


def test_markers_that_git_has_not_written_are_no_conflict(repository: Repository) -> None:
    repository.run("printf '%s\\n' '<<<<<<< a' ======= '>>>>>>> b' >>dist/office/parts/node-pve2.sh")
    assert not read_previous_build(repository.place / "dist/office").has_conflict


def test_the_manifest_of_another_branch_is_no_baseline(repository: Repository) -> None:
    commit_on_branch(repository, "node", *NEW_NODE)
    repository.run("git switch -q main && grep -q pve4 dist/office/parts/manifest.toml")
    assert "pve4" not in repository.pvegen("diff", "--exit-code", "--runbook", "change")
    assert not (repository.place / "change").exists()


def test_a_bundle_of_an_edited_description_is_refused(repository: Repository) -> None:
    (repository.place / "cluster.toml").write_text(CLUSTER.replace(*CHANGES["zone"]))
    assert has_command_message(repository.pvegen("bundle", status=EXIT_FAILURE), "build", "edited_refusal")


def test_a_deleted_object_is_named_in_a_fresh_clone(repository: Repository) -> None:
    repository.run("git clean -qfdx")
    (repository.place / "cluster.toml").write_text(CLUSTER.replace('[[user]]\nname = "anna@pve"\n', ""))
    assert "anna@pve" in repository.pvegen(*BUILD)


@pytest.mark.parametrize("command", [":", "git clean -qfdx"], ids=["other branch", "fresh clone"])
def test_a_plan_is_compared_with_the_committed_build(repository: Repository, command: str) -> None:
    current = read_digest(repository)
    commit_on_branch(repository, "zone", *CHANGES["zone"])
    other = read_digest(repository)
    repository.run(f"git switch -q main && {command}")
    for digest, status in ((current, 0), (other, EXIT_FAILURE)):
        (repository.place / "pve1.plan").write_bytes(build_plan("pve1", cluster="office", script=digest))
        repository.pvegen("plan", "pve1.plan", status=status)


@pytest.mark.parametrize("cause", ["snippets", "targets", "pvegen"])
def test_a_plan_needs_a_build_that_cannot_be_repeated_in_memory(repository: Repository, cause: str) -> None:
    options = [] if cause == "pvegen" else [f"--{cause}", cause]
    repository.run(
        """mkdir -p snippets/messages targets && echo '"plan.missing_do" = "Ask."' >snippets/messages/en.toml"""
    )
    repository.run(f"sed 's/^title = \"/&Our /' {workstation.ROOT}/pvegen/targets/pve-9.toml >targets/pve-9.toml")
    repository.pvegen(*BUILD, *options)
    (repository.place / "pve1.plan").write_bytes(build_plan("pve1", cluster="office", script=read_digest(repository)))
    repository.commit()
    repository.pvegen("plan", "pve1.plan")

    repository.run("git clean -qfdx" if options else "sed -i 's/^files /&0/' dist/office/parts/VERSION")
    assert has_command_message(repository.pvegen("plan", "pve1.plan", status=EXIT_FAILURE), "bundle", "cannot_rebuild")


def test_receipts_tell_an_older_build_from_a_newer_one_and_from_another_branch(repository: Repository) -> None:
    digests = {"older": read_digest(repository)}
    commit_on_branch(repository, "other", *CHANGES["hour"])
    digests["branch"] = read_digest(repository)
    commit_on_branch(repository, "local", *CHANGES["zone"])
    repository.run("git branch -f main")
    commit_on_branch(repository, "later", *CHANGES["user"])
    digests["newer"] = read_digest(repository)
    repository.run("git switch -q local")

    for age, digest in digests.items():
        assert list_remarks(repository, digest) == [f"ran_{age}"]
    assert list_remarks(repository, "0" * 64) == ["another"]
    assert list_remarks(repository, "0" * 64, "0.14.0") == ["another", "other_pvegen"]


@pytest.mark.needs("ssh-keygen")
def test_a_signature_names_only_the_commit_that_builds_its_scripts(repository: Repository) -> None:
    def sign(warning: str) -> str:
        output = repository.pvegen("sign", "office.tar", "--key", ".git/key")
        assert has_command_message(output, "bundle", warning) if warning else "warning" not in output
        return (repository.place / "office.tar.sig").read_text().partition("Z ")[2].split()[0]

    repository.run("ssh-keygen -q -t ed25519 -N '' -f .git/key")
    repository.pvegen("bundle")
    assert sign("") == repository.run("git rev-parse HEAD").strip()
    for name in ("parts/VERSION", "parts/node-pve3.sh"):
        repository.run(f"echo >>dist/office/{name} && git commit -qam 'Build with another pvegen'")
        assert sign("not_built_from_head") == "uncommitted"
        repository.run("git reset -q --hard HEAD~")

    # This bundle is consistent, and its manifest lists the committed files, but a script has another line.
    edit = "old=$(sha256sum <pve1.sh | cut -c-64) && echo : >>pve1.sh && new=$(sha256sum <pve1.sh | cut -c-64)"
    repository.run(f'cd dist/office && {edit} && sed -i "s/$old/$new/" SHA256SUMS parts/manifest.toml')
    repository.pvegen("bundle")
    repository.run("git clean -qfdx dist")
    assert sign("not_built_from_head") == "uncommitted"
    repository.pvegen(*BUILD)
    assert sign("uncommitted_build") == "uncommitted"


def test_the_inventory_knows_the_nodes_and_whether_their_scripts_are_current(repository: Repository) -> None:
    def list_current_scripts() -> list[bool]:
        inventory = json.loads(repository.run(f"'{sys.executable}' {workstation.ROOT}/examples/ansible/inventory.py"))
        return [inventory["_meta"]["hostvars"][name]["script_is_current"] for name in inventory["nodes"]["hosts"]]

    assert list_current_scripts() == [True] * 3
    commit_on_branch(repository, "zone", *CHANGES["zone"])
    for command in ("git switch -q main", "git clean -qfdx"):
        repository.run(command)
        assert list_current_scripts() == [False] * 3


def test_the_first_build_says_how_to_remove_the_checksums_from_git(repository: Repository) -> None:
    folder = repository.place / "dist/office"
    repository.run("rm -r dist")
    repository.build_with_sources(get_release_sources(LAST_RELEASE_WITH_CHECKSUMS))
    repository.commit()
    digest = read_digest(repository)
    repository.run("git clean -qfdx && git ls-files --error-unmatch dist/office/SHA256SUMS")
    assert read_digest(repository) == digest
    assert ownership.find_edited_files(folder) == []

    repository.run(repository.pvegen(*BUILD).splitlines()[-1])
    repository.commit()
    assert set(repository.run("git -C dist/office ls-files").split()) == COMMITTED
    repository.pvegen(*CHECK, "--tracked")
    assert has_command_message(
        repository.pvegen("diff", "--since", "HEAD~"), "review", "other_pvegen", version="0.14.0"
    )
    assert list_remarks(repository, digest, "0.14.0") == ["ran_older"]
