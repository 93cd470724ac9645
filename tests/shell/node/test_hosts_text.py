"""Tests how a script edits typical /etc/hosts files. The tests work on text only, without a node."""

from __future__ import annotations

import functools
import subprocess
import tempfile
from pathlib import Path

import pytest
from helpers import workstation

OURS = "10.0.0.251 pve1.localdomain pve1\n10.0.0.252 pve2.localdomain pve2\n"
BLOCK = f"# BEGIN pvegen mypve: names\n{OURS}# END pvegen mypve: names\n"
LOOPBACK = "127.0.0.1 localhost.localdomain localhost\n"

CASES: dict[str, tuple[str | None, str]] = {
    "plain": (LOOPBACK, LOOPBACK + BLOCK),
    "absent": (None, BLOCK),
    "empty": ("", BLOCK),
    "own name on 127.0.1.1": (f"{LOOPBACK}127.0.1.1 pve1.localdomain pve1\n", LOOPBACK + BLOCK),
    "own name beside localhost": ("127.0.0.1 localhost pve1\n", f"127.0.0.1 localhost\n{BLOCK}"),
    "own name on ::1": (f"::1 localhost pve1\n{LOOPBACK}", f"::1 localhost\n{LOOPBACK}{BLOCK}"),
    "IPv6 address of the own name": (
        f"{LOOPBACK}fd00::5 pve1.localdomain pve1\n",
        f"{LOOPBACK}{BLOCK}fd00::5 pve1.localdomain pve1\n",
    ),
    "older address": (f"{LOOPBACK}10.0.0.9 pve1.localdomain pve1\n", LOOPBACK + BLOCK),
    "older address before the loopback": (f"10.0.0.9 pve1\n{LOOPBACK}", LOOPBACK + BLOCK),
    "other case": (f"{LOOPBACK}10.0.0.9 PVE1.LocalDomain Pve1\n", LOOPBACK + BLOCK),
    "alias of another host": (f"{LOOPBACK}10.0.0.9 store pve1 nas\n", f"{LOOPBACK}{BLOCK}10.0.0.9 store nas\n"),
    "tabs and a comment": (f"{LOOPBACK}10.0.0.9\t store\tpve2 # pve1\n", f"{LOOPBACK}{BLOCK}10.0.0.9 store # pve1\n"),
    "another name first": (
        f"{LOOPBACK}10.0.0.251 web.example.org pve1.example.org PVE1\n",
        f"{LOOPBACK}{BLOCK}10.0.0.251 web.example.org pve1.example.org PVE1\n",
    ),
    "leading blanks": (f"{LOOPBACK}  10.0.0.9 pve2\n\t10.0.0.8 store\n", f"{LOOPBACK}{BLOCK}\t10.0.0.8 store\n"),
    "comments": (
        f"# pve1 was 10.0.0.9\n\n{LOOPBACK}#10.0.0.9 pve1\n",
        f"# pve1 was 10.0.0.9\n\n{LOOPBACK}#10.0.0.9 pve1\n{BLOCK}",
    ),
    "Windows line ends": (f"{LOOPBACK}10.0.0.8 store\n".replace("\n", "\r\n"), f"{LOOPBACK}{BLOCK}10.0.0.8 store\n"),
    "no line end": (LOOPBACK.rstrip(), LOOPBACK + BLOCK),
    "no line end behind another host": (f"{LOOPBACK}10.0.0.8 store", f"{LOOPBACK}{BLOCK}10.0.0.8 store\n"),
    "the wiki's lines, twice": (LOOPBACK + OURS * 2, LOOPBACK + OURS * 2),
    "own address has another name": (
        f"{LOOPBACK}10.0.0.251 old.name old\n",
        f"{LOOPBACK}{BLOCK}10.0.0.251 old.name old\n",
    ),
    "a name that begins alike": (
        f"{LOOPBACK}10.0.0.8 pve11 pve1.example.org xpve1\n",
        f"{LOOPBACK}{BLOCK}10.0.0.8 pve11 pve1.example.org xpve1\n",
    ),
    "block of ours with another address": (LOOPBACK + BLOCK.replace(".252", ".9"), LOOPBACK + BLOCK),
    "block of another cluster": (
        f"{LOOPBACK}# BEGIN pvegen other\n10.0.1.1 one.example.org one\n# END pvegen other\n",
        f"{LOOPBACK}# BEGIN pvegen other\n{BLOCK}10.0.1.1 one.example.org one\n# END pvegen other\n",
    ),
    "as the installer leaves it": (
        f"{LOOPBACK}10.0.0.251 pve1.example.org pve1\n\n::1 ip6-localhost\n",
        f"{LOOPBACK}# BEGIN pvegen mypve: names\n10.0.0.252 pve2.localdomain pve2\n"
        "# END pvegen mypve: names\n10.0.0.251 pve1.example.org pve1\n\n::1 ip6-localhost\n",
    ),
    "all nodes, in a domain that nobody describes": (
        f"{LOOPBACK}10.0.0.252 pve2.example.org pve2\n10.0.0.251 pve1.example.org pve1 # mine\n",
        f"{LOOPBACK}10.0.0.252 pve2.example.org pve2\n10.0.0.251 pve1.example.org pve1 # mine\n",
    ),
}


@functools.cache
def get_runtime() -> str:
    with tempfile.TemporaryDirectory() as folder:
        return workstation.render_scripts(
            workstation.load_view_from_text(workstation.describe_small_cluster(), Path(folder))
        )[0].runtime.text


def run_new_hosts(file: Path, members: str = "", lines: str = OURS) -> str:
    """Returns the output of the shell function new_hosts for a file."""
    text = get_runtime().replace("/etc/hosts", str(file))
    shell = f"{text}\ncluster=mypve member_nodes='{members}'\nnew_hosts <<'XEND'\n{lines}XEND\n"
    done = subprocess.run(["sh", "-s"], input=shell, capture_output=True, text=True, check=False)
    assert (done.stderr, done.returncode) == ("", 0), done.stderr
    return done.stdout


@pytest.mark.not_quick
@pytest.mark.parametrize("name", CASES)
def test_hosts_file_gets_the_expected_entries_and_a_second_run_changes_nothing(name: str, tmp_path: Path) -> None:
    before, after = CASES[name]
    file = tmp_path / "hosts"
    if before is not None:
        file.write_text(before, newline="")
    assert run_new_hosts(file) == after
    file.write_text(after)
    assert run_new_hosts(file) == after, "a second run would change it"


@pytest.mark.not_quick
def test_an_undescribed_node_keeps_its_entry_while_it_is_a_member(tmp_path: Path) -> None:
    file = tmp_path / "hosts"
    third = "10.0.0.253 pve3.localdomain pve3\n"
    with_third = LOOPBACK + BLOCK.replace("# END", f"{third}# END")
    file.write_text(with_third)
    assert run_new_hosts(file, "mypve pve1 pve2 pve3") == with_third
    assert run_new_hosts(file, "mypve pve1 pve2") == LOOPBACK + BLOCK


def test_another_order_of_the_nodes_changes_nothing(tmp_path: Path) -> None:
    file = tmp_path / "hosts"
    file.write_text(LOOPBACK + BLOCK)
    reordered = "".join(reversed(OURS.splitlines(keepends=True)))
    assert run_new_hosts(file, lines=reordered) == LOOPBACK + BLOCK
    readdressed = reordered.replace(".252", ".253")
    assert run_new_hosts(file, lines=readdressed) == LOOPBACK + BLOCK.replace(OURS, readdressed)


def test_hosts_file_is_unchanged_if_no_address_is_described(tmp_path: Path) -> None:
    file = tmp_path / "hosts"
    file.write_text(f"{LOOPBACK}10.0.0.251 pve1\n")
    assert run_new_hosts(file, lines="\n") == file.read_text()


@pytest.mark.parametrize(("other_nodes", "is_removed"), [("pve2=10.0.0.252", True), ("", False)])
def test_removal_of_the_nodes_ipv6_entry_is_explained(other_nodes: str, is_removed: bool, tmp_path: Path) -> None:
    file = tmp_path / "hosts"
    file.write_text(f"{LOOPBACK}10.0.0.251 pve1.example.org pve1\nfd00:5::2 pve1.localdomain pve1\nfd00:5::3 pve11\n")
    shell = f"""{get_runtime().replace("/etc/hosts", str(file))}
cluster=mypve node=pve1 other_nodes='{other_nodes}' call=check phase=need
for mock in look_member need_hosts_kept expect_names; do eval "$mock() {{ :; }}"; done
is_foreign_address() {{ false; }}
note() {{ echo "$1"; }}
want_content() {{ printf %s "$2" >{file}; }}
want_hosts <<'XEND'
{OURS}XEND
"""
    done = subprocess.run(["sh", "-s"], input=shell, capture_output=True, text=True, check=True)
    assert ("fd00:5::2" not in file.read_text()) == is_removed
    assert ["pve1 to fd00:5::2 is removed" in line for line in done.stdout.splitlines()] == [True] * is_removed
