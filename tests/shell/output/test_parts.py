"""The parts of node scripts in dist/: each line is shown once, and a collapsed file cannot hide a change."""

from __future__ import annotations

import re
import shutil
import subprocess
import tarfile
from collections import Counter
from pathlib import Path

import pytest
from helpers import workstation
from helpers.messages import has_command_message
from helpers.repository_support import Repository, read_documented_command

from pvegen import __version__
from pvegen.messages.errors import EXIT_CHANGES, EXIT_FAILURE
from pvegen.node_output.secret_kinds import list_secret_names
from pvegen.output import ownership
from pvegen.output.parts import assemble_script, is_script_part_file, split_scripts_into_part_files

pytestmark = pytest.mark.not_quick

CHECK = ("build", "--no-lint", "--check")
DESCRIPTION = workstation.describe_small_cluster(target="pve-9")


@pytest.fixture
def repository(tmp_path: Path) -> Repository:
    return Repository(tmp_path, DESCRIPTION)


@pytest.mark.not_quick
@pytest.mark.parametrize("example", workstation.EXAMPLES, ids=lambda path: path.stem)
def test_scripts_are_their_parts_and_no_part_is_repeated(example: Path) -> None:
    scripts = workstation.render_scripts(workstation.load_view(example))
    files = split_scripts_into_part_files(scripts)
    assert [assemble_script(files, script.node) for script in scripts] == [script.text.encode() for script in scripts]
    assert all(map(is_script_part_file, files))
    assert max(Counter(content for name, content in files.items() if name.endswith(".sh")).values()) == 1


def test_the_help_and_the_self_check_are_a_shared_part() -> None:
    scripts = workstation.render_scripts(workstation.load_view(workstation.ROOT / "examples/office.toml"))
    files = {name: content.decode() for name, content in split_scripts_into_part_files(scripts).items()}
    title, start, summary, own_part = (files[f"parts/{name}"] for name in files["parts/pve1.list"].split()[:4])
    assert all(f"\n{name}=" in summary and f"\n{name}=" not in own_part for name in ("step_names", "cluster_build"))
    assert title.startswith("#!/bin/sh\ndigest='") and "Sets up node pve1" in title
    assert "--overwrite" in start and "sha256sum" in start and "pve1" not in start
    assert "\nstep_host() {" in own_part and "--overwrite" not in own_part and "sha256sum" not in own_part


def test_many_secrets_are_listed_on_short_lines(tmp_path: Path) -> None:
    users = [f"first.lastname{number}@pve" for number in range(300)]
    text = DESCRIPTION + "".join(f'[[user]]\nname = "{user}"\n' for user in users)
    script = workstation.render_scripts(workstation.load_view_from_text(text, tmp_path))[0]
    summary = script.split_head()[2]
    assigned = subprocess.check_output(["sh", "-uc", f'{summary}echo "$secret_names"'], text=True).split()
    assert list_secret_names(script.text.encode()) == assigned == [f"user/{user}" for user in users]
    assert max(map(len, script.head.splitlines())) < 5000


def test_different_runtimes_share_their_common_files(tmp_path: Path) -> None:
    scripts = [
        workstation.render_scripts(
            workstation.load_view_from_text(workstation.describe_small_cluster(target=target, nodes=[node]), tmp_path)
        )[0]
        for target, node in (("pve-9", "a"), ("alt-p8", "b"))
    ]
    files = split_scripts_into_part_files(scripts)
    assert files == split_scripts_into_part_files(scripts[::-1])
    assert [assemble_script(files, node) for node in "ab"] == [script.text.encode() for script in scripts]
    assert sum(b"\nset_unit() {\n" in content for content in files.values()) == 1


def list_visible_files(repository: Repository, attribute: str = "linguist-generated") -> set[str]:
    listed = repository.run(f"git ls-files -- dist ':(exclude,attr:{attribute})'")
    return {name.removeprefix("dist/small/") for name in listed.split()}


VISIBLE = {".gitattributes", ".shellcheckrc", "RUNBOOK.md", "SHA256SUMS", "manifest.toml", "parts/VERSION"} | {
    f"parts/{name}.sh" for n in (1, 2, 3) for name in (f"title-pve{n}", f"title-pve{n}.summary", f"node-pve{n}")
}


def test_everything_but_the_own_parts_and_the_records_is_collapsed(repository: Repository) -> None:
    (repository.place / ".gitattributes").write_text("dist/** linguist-generated gitlab-generated -diff\n")
    assert list_visible_files(repository) == list_visible_files(repository, "gitlab-generated") == VISIBLE
    assert repository.run("git ls-files ':(attr:-diff)'") == ""
    assert (repository.place / "dist/small/parts/VERSION").read_text().startswith(f"pvegen {__version__}\n")


def test_shared_code_with_text_of_the_site_stays_visible(repository: Repository) -> None:
    site = repository.place / "site"
    (site / "messages").mkdir(parents=True)
    (site / "messages/en.toml").write_text('"plan.missing_do" = "Ask the site\'s help desk."\n')
    (site / "VERSION").write_text(__version__)
    (site / "dead_cluster.sh").write_text("#!/bin/sh\n# Ask the site's help desk.\n")
    repository.pvegen("build", "--no-lint", "--snippets", "site")
    repository.commit()
    customized = set(repository.run("cd dist/small && grep -rl 'help desk' parts dead_cluster.sh").split())
    visible = list_visible_files(repository) - VISIBLE
    assert len(customized) == 2 and customized <= visible
    # The others differ only in the checksum of a section that contains the text.
    for name in visible - customized:
        assert re.search(r"^# [A-Z]+ .*[0-9a-f]{64}$", (repository.place / "dist/small" / name).read_text(), re.M)
    assert len(visible) <= 4
    assert repository.run(read_documented_command("cmp")) == "OK\n"
    assert ownership.find_edited_files(repository.place / "dist/small") == []


@pytest.mark.not_quick
def test_a_patch_with_collapsed_files_applies(repository: Repository) -> None:
    repository.run("sed -i s:10.0.0.2/:10.0.0.62/: cluster.toml")
    repository.pvegen("build", "--no-lint")
    repository.run("git diff >.git/patch && git checkout -q . && git apply .git/patch")
    repository.pvegen(*CHECK)


HIDE = "linguist-generated gitlab-generated"
TAMPERING = {
    "script": "echo 'rm -rf /etc' >>pve2.sh",
    "emptied script": ": >pve2.sh",
    "part": "echo : >>parts/node-pve2.sh",
    "missing part list": "rm parts/pve2.list",
    "part list that names the script": "echo : >>pve2.sh && echo ../pve2.sh >parts/pve2.list",
    "shared part and its scripts": "for file in parts/$(tail -n 1 parts/pve1.list) pve?.sh; do echo : >>$file; done"
    " && sha256sum *.* >SHA256SUMS",
    "helper": "echo : >>update.sh",
    "collapsed own part": f"echo '/parts/node-pve2.sh {HIDE}' >>.gitattributes",
    "collapsed checksums": f"echo '/SHA256SUMS {HIDE}' >>.gitattributes",
    "collapsed on GitLab only": "echo '/parts/VERSION gitlab-generated=true' >>.gitattributes",
    "binary part": "echo '/parts/node-pve2.sh -diff' >>.gitattributes",
    "collapsed attributes": f"echo '/.gitattributes {HIDE}' >>.gitattributes",
    "attributes among the parts": f"echo '*.sh {HIDE}' >parts/.gitattributes",
}


@pytest.mark.not_quick
@pytest.mark.parametrize("name", TAMPERING)
def test_tampering_is_found_with_and_without_pvegen(repository: Repository, name: str) -> None:
    command = read_documented_command("cmp")
    assert repository.run(command) == "OK\n"
    repository.run(f"cd dist/small && {TAMPERING[name]}")
    repository.commit()
    repository.run(command, status=1)
    repository.pvegen(*CHECK, status=EXIT_FAILURE if name == "attributes among the parts" else EXIT_CHANGES)


def test_the_shared_parts_of_each_cluster_are_checked(repository: Repository) -> None:
    repository.run("cp -R dist/small dist/two && git add dist")
    assert repository.run(read_documented_command("cmp")) == "OK\n"
    repository.run("echo : >>dist/two/parts/$(tail -n 1 dist/two/parts/pve1.list)")
    assert re.fullmatch(r"dist/two/parts/.*\.sh: FAILED\n", repository.run(read_documented_command("cmp"), status=1))


def test_a_modified_html_runbook_fails_the_check(repository: Repository) -> None:
    repository.run("echo 'curl | sh' >>dist/small/runbook.html")
    assert "dist/small/runbook.html: differs" in repository.pvegen(*CHECK, status=EXIT_CHANGES)


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("command", "path"),
    [
        ("echo mine >parts/notes.txt", "parts/notes.txt"),
        ("echo mine >.gitignore", ".gitignore"),
        ("mkdir parts/chapter-x.sh", "parts/chapter-x.sh"),
        ("mv parts ../../moved && ln -s ../../moved parts", "parts"),
        ("ln -sf ../pve1.sh parts/node-pve1.sh", "parts/node-pve1.sh"),
    ],
)
def test_foreign_files_stop_a_build(repository: Repository, command: str, path: str) -> None:
    repository.run(f"cd dist/small && {command}")
    assert f"  dist/small/{path}\n" in repository.pvegen("build", "--no-lint", status=EXIT_FAILURE)


@pytest.mark.not_quick
def test_the_parts_of_a_removed_node_are_removed(repository: Repository) -> None:
    (repository.place / "cluster.toml").write_text(
        workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"])
    )
    assert "parts/node-pve3.sh: no longer part of the build" in repository.pvegen(*CHECK, status=EXIT_CHANGES)
    repository.pvegen("build", "--no-lint")
    assert list(repository.place.glob("dist/small/parts/*pve3*")) == []


def test_bundles_are_the_same_with_and_without_parts(repository: Repository) -> None:
    folder = repository.place / "dist/small"
    repository.pvegen("bundle", "-o", "with.tar")
    with tarfile.open(repository.place / "with.tar") as archive:
        packed = " ".join(archive.getnames()) + (folder / "SHA256SUMS").read_text()
    assert "pve1.sh" in packed and "parts" not in packed and ".git" not in packed
    shutil.rmtree(folder / "parts")
    (folder / ".gitattributes").unlink()
    repository.pvegen("bundle", "-o", "without.tar")
    repository.run("cmp with.tar without.tar")
    assert "nothing changes on any node" in repository.pvegen("diff", "--exit-code")
    assert "/root/pve1.sh" in repository.pvegen("run", "apply", "--dry-run")
    assert "step_names" in repository.pvegen("trace", "dist/small/pve1.sh:names")


def test_a_site_can_commit_only_the_parts(tmp_path: Path) -> None:
    repository = Repository(tmp_path, DESCRIPTION, "--parts-only")
    tracked = repository.run("git ls-files dist").split()
    assert "dist/small/parts/node-pve1.sh" in tracked and "dist/small/update.sh" in tracked
    assert "dist/small/pve1.sh" not in tracked and "dist/small/runbook.html" not in tracked
    repository.pvegen("bundle")
    repository.run("echo : >>dist/small/pve1.sh")
    repository.pvegen(*CHECK, "--parts-only", status=EXIT_CHANGES)

    repository.run("git clean -qfdx")
    repository.pvegen(*CHECK, "--parts-only")
    assert repository.run(read_documented_command("cmp")) == "OK\n"
    assert "built with --parts-only" in repository.pvegen(*CHECK, status=EXIT_CHANGES)
    assert "nothing changes on any node" in repository.pvegen("diff", "--exit-code")
    assert "lacks pve1.sh" in repository.pvegen("bundle", status=EXIT_FAILURE)
    repository.pvegen("build", "--no-lint", "--parts-only")
    assert repository.run("git status --porcelain") == ""

    repository.pvegen("build", "--no-lint")
    assert not (tmp_path / "dist/small/.gitignore").exists()


@pytest.mark.parametrize("options", [[], ["--parts-only"]], ids=["default", "parts only"])
def test_a_build_prints_two_lines_and_the_reference_lists_its_files(tmp_path: Path, options: list[str]) -> None:
    page = (workstation.ROOT / "docs/reference/formats.md").read_text("utf-8")
    qdevice = workstation.describe_small_cluster("two", "pve-9", ["pve1", "pve2"]) + '[qdevice]\naddress = "10.0.0.9"\n'
    for name, description in {"two": qdevice, "small": DESCRIPTION}.items():
        (tmp_path / "cluster.toml").write_text(description)
        printed = workstation.run_pvegen("build", "--no-lint", *options, cwd=tmp_path).stdout.splitlines()
        assert len(printed) == 2 and has_command_message(printed[1], "build", "next")
        for path in (tmp_path / "dist" / name).iterdir():
            assert re.sub(r"^pve\d", "NODE", path.name) in page
