"""Tests how scripts save the paths that they change, and how rollback restores them.

The real shell functions run on files in a scratch directory.
"""

from __future__ import annotations

import hashlib
import re
import subprocess
from pathlib import Path

import pytest
from helpers import workstation

# Each line of output is one point: "ok PATH", with what was done.
SETUP = """
state_dir=$T/state cluster=office only='' overwrite='' call=apply phase=want stage='' log='' touched=''
on_change='' blocked='' script_file=/dev/null sshd_config=/none sshd_unit=none
line_break='
'
point() { printf '%s %s\\n' "$1" "${2#"$T/"}"; }
note() { :; }
differs() { shift 3; "$@"; }
changed() { point done "$1: $2"; }
stop() { echo "STOP $1"; exit 1; }
detail() { [ "$#" -lt 8 ] || [ -z "$8" ] || printf 'missing %s\\n' "$8"; }
lines() { printf '%s\\n' "$@" >"$T/$file"; }
block() { step=$1; want_block "$T/$file" "$1" "$2" <<END
from $1
END
}
back() { only=$*; for step in ${*:-three two one}; do for path in $(sed -n "s/^$step .* //p" "$state_dir/paths" | sort -r -u); do put_back "$path"; done; done; }
"""


@pytest.fixture(scope="module")
def functions() -> str:
    script = workstation.render_scripts(workstation.load_view(workstation.ROOT / "examples/mypve.toml"))[0]
    return script.text.replace('\nmain "$@"\n', "\ntrap - EXIT\n")


def run_shell(functions: str, folder: Path, shell: str) -> str:
    (folder / "file").write_text("a\nb\nc\n")
    # The script unsets inherited variables, so T is set after it.
    text = functions + f"\nT={folder}\n" + SETUP + "file=file\n" + shell
    done = subprocess.run(["/bin/sh"], input=text, capture_output=True, text=True, check=False)
    assert done.stderr == "", done.stderr
    return done.stdout


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("shell", "left", "message"),
    [
        # Nobody else has changed it.
        ("block one first; block two last; back", "a\nb\nc\n", "restored"),
        # Somebody else has edited it. Those lines stay, even if a script has written the file since.
        ("block one first; echo mine >>$T/file; back", "a\nb\nc\nmine\n", "pvegen's lines removed"),
        ("block one first; lines a b c mine; block one first; back", "a\nb\nc\nmine\n", "restored"),
        # The store of an old release has only the SHA-256 of the file, and somebody has removed our lines from the file.
        ("block one first; rm $T/state/written$T/file; sed -i 's/ - [^ ]*/ - -/' $T/state/paths; lines a b c mine; block one first; back", "a\nb\nc\nmine\n", "restored"),
        ("block one first; echo mine >>$T/file; back two; back", "a\nb\nc\nmine\n", "pvegen's lines removed"),
        # Rolling back one step keeps a file that other steps have also changed.
        ("block one first; block two first; back two; cp $T/state/written$T/file $T/file", "# BEGIN pvegen office: two\nfrom two\n# END pvegen office: two\n# BEGIN pvegen office: one\nfrom one\n# END pvegen office: one\na\nb\nc\n", "ok file"),
        ("block one first; lines a c; back", "a\nc\n", "ok file"),
        # Without markers, our changes are reverted and other edits stay. If they overlap, the file is left unchanged.
        ('step=one; want_content $T/file "a\nX\nc\nx" "" edited; echo mine >>$T/file; back', "a\nb\nc\nmine\n", "pvegen's lines removed"),
        ('step=one; want_content $T/file "a\nX\nc\nx" "" edited; lines a Y c; back', "a\nY\nc\n", "edited after this script wrote it"),
        ("step=one; want_absent $T/file; back", "a\nb\nc\n", "restored"),
    ],
)  # fmt: skip
def test_rollback_reverts_our_changes_to_a_file_and_keeps_other_edits(
    functions: str, tmp_path: Path, shell: str, left: str, message: str
) -> None:
    found = run_shell(functions, tmp_path, f"open_store; {shell}")
    assert message in found, found
    assert (tmp_path / "file").read_text() == left, found


@pytest.mark.not_quick
def test_the_path_list_survives_partially_written_lines(functions: str, tmp_path: Path) -> None:
    """A line that a full disk truncates is dropped, and an existing partial line does not corrupt the next one."""
    full = "(trap '' XFSZ; ulimit -f 1; cannot_write() { echo full; exit; }; add_line paths \"one - $(printf %0500d 1) /x\" 2>/dev/null); "
    found = run_shell(
        functions,
        tmp_path,
        f"open_store; {full} cat $state_dir/paths; printf one >>$state_dir/paths; block one first; back",
    )
    assert found == "full\n# STEP SERVICE SHA-256 PATH\ndone file: restored\n"
    assert (tmp_path / "file").read_text() == "a\nb\nc\n"


@pytest.mark.not_quick
def test_a_private_file_gets_its_mode_before_its_content(functions: str, tmp_path: Path) -> None:
    probe = 'chmod() { cat "$2"; command chmod "$@"; }; '
    found = run_shell(
        functions, tmp_path, f"{probe} open_store; step=one; want_content $T/new yx 600; stat -c %a $T/new"
    )
    assert found == "600\n"


@pytest.mark.not_quick
def test_rollback_removes_created_files_directories_and_links(functions: str, tmp_path: Path) -> None:
    shell = "step=one; file=new; want_content $T/new yx 600; path_differs d create '' make_directory $T/d/e; want_link $T/link /nowhere; back"
    assert "STOP" not in run_shell(functions, tmp_path, f"open_store; {shell}")
    assert sorted(path.name for path in tmp_path.iterdir()) == ["file", "state"]


@pytest.mark.not_quick
def test_the_store_of_old_releases_is_migrated(functions: str, tmp_path: Path) -> None:
    """pvegen 0.1.0 and 0.2.0 wrote an index with digests, and complete files in written/."""
    first, written = tmp_path / "state/first", tmp_path / "state/written"
    for folder in (first, written):
        (folder / str(tmp_path)[1:]).mkdir(parents=True)
    (first / str(tmp_path / "whole")[1:]).write_text("old\n")
    (written / str(tmp_path / "whole")[1:]).write_text("new\n")
    (tmp_path / "whole").write_text("new\n")
    (tmp_path / "made").write_text("made\n")
    digest, new = (hashlib.sha256(text).hexdigest() for text in (b"made\n", b"new\n"))
    index = ["# steps told kind mode owner first ours since path", f"one - file 644 0:0 1 {new} - {tmp_path}/whole"]
    index += [
        f"one:x,two chrony absent - - absent 3,{digest} - {tmp_path}/made",
        f"two - file 644 0:0 4 absent - {tmp_path}/gone",
    ]
    (first / str(tmp_path / "gone")[1:]).write_text("gone\n")
    (tmp_path / "state/index").write_text("\n".join([*index, ""]))
    probe = "is_ours $T/whole && echo ours; "
    found = run_shell(
        functions, tmp_path, f"{probe} open_store; {probe} cat $state_dir/paths $state_dir/index; back; ls $state_dir"
    )
    assert found.startswith("ours\nours\n") and {
        f"{step} chrony 3,{digest} {tmp_path}/made" for step in ("one", "two")
    } <= {*found.splitlines()}, found
    # The new content of the index makes a script of an old release stop.
    assert "\nsee paths\n" in found and not (tmp_path / "made").exists(), found
    assert ((tmp_path / "whole").read_text(), (tmp_path / "gone").read_text()) == ("old\n", "gone\n")


ONE, TWO = (f"# BEGIN pvegen office: {tag}\nfrom {tag}\n# END pvegen office: {tag}\n" for tag in ("one", "two"))


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("before", "after"),
    [
        # sshd uses the first value that it reads, so only comments may precede our block.
        (f"PermitRootLogin yes\n{ONE}a\n", f"{ONE}PermitRootLogin yes\na\n"),
        (f"Match User x\n{TWO}{ONE}a\n", f"{TWO}{ONE}Match User x\na\n"),
        (f"# by hand\n\n{ONE}a\n", f"# by hand\n\n{ONE}a\n"),
        (f"{TWO}{ONE}a\n", f"{TWO}{ONE}a\n"),
        (f"{ONE}{TWO}a\n", f"{ONE}{TWO}a\n"),
        ("a\n", f"{ONE}a\n"),
    ],
)
def test_a_block_that_must_come_first_is_moved_above_other_settings(
    functions: str, tmp_path: Path, before: str, after: str
) -> None:
    """The block is moved up again, and two such blocks in one file do not keep swapping places."""
    blocks = "block one first; block two first; " if TWO in before else "block one first; "
    found = run_shell(functions, tmp_path, f"printf '%s' '{before}' >$T/file; open_store; {blocks * 2}")
    assert "STOP" not in found and (tmp_path / "file").read_text() == after, found


def test_a_script_that_edits_etcnet_files_includes_the_file_functions_it_calls(tmp_path: Path) -> None:
    text = (workstation.ROOT / "examples/local.toml").read_text("utf-8")
    (tmp_path / "cluster.toml").write_text(re.sub(r"(?m)^target = .*", 'target = "alt-p9"', text), "utf-8")
    script = workstation.render_scripts(workstation.load_view(tmp_path / "cluster.toml"))[0].text
    assert "/etc/net/ifaces/$etcnet_name" in script
    assert {"want_absent", "remove_file", "make_directory"} <= {*re.findall(r"(?m)^(\w+)\(\)", script)}


def test_check_compares_a_file_once_for_each_content(functions: str, tmp_path: Path) -> None:
    """Two steps may want different contents for one file, and the result for one does not apply to the other."""
    both = 'for text in "a\nb\nc\nx" "a\nb\nx"; do want_content $T/file "$text" "" edited; done; '
    found = run_shell(
        functions,
        tmp_path,
        f'call=check step=names; need_safe() {{ :; }}; differs() {{ echo "differs"; }}; phase=need; {both} phase=want; {both}',
    )
    assert found == "ok file\ndiffers\n"


@pytest.mark.not_quick
def test_a_new_cluster_copy_is_kept_even_if_older_copies_have_future_dates(functions: str, tmp_path: Path) -> None:
    """The clock may have been wrong when the older copies were made."""
    copies = tmp_path / "state/copies"
    for day in range(1, 6):
        (copies / f"2099-01-0{day}T000000Z").mkdir(parents=True)
    around = 'run() { shift; "$@"; }; is_member() { false; }; flush_all() { :; }; copy_database() { echo $turn >"$2"; }; date() { echo 2026-01-0${turn}T000000Z; }'
    for turn in (1, 2):
        run_shell(functions, tmp_path, f"{around}; turn={turn}; copy_cluster")
    made = sorted((copy / "config.db").read_text() for copy in copies.iterdir() if not copy.name.startswith("2099"))
    assert (len([*copies.iterdir()]), made) == (5, ["1\n", "2\n"])
