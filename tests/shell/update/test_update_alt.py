"""The parts of update.sh that are specific to ALT Linux."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.update_support import ScriptedNode


@pytest.mark.parametrize(
    ("target", "major", "runs", "installed", "newer"),
    [
        ("alt-p10", 7, "5.10.82-std-def-alt1", "5.10.82-std-def-alt1", "std-def 5.10.102-alt1"),
        ("alt-p10", 7, "5.10.82-std-def-alt1", "5.10.102-std-def-alt1", ""),
        ("alt-p10", 7, "6.1.20-un-def-alt1", "6.1.20-un-def-alt1", "un-def 6.1.32-alt1"),
        # This branch has no std-def, though an old one is still installed.
        ("alt-p11", 8, "5.10.82-std-def-alt1", "5.10.102-std-def-alt1", "6.12 6.12.41-alt1"),
        ("alt-p11", 7, "5.10.82-std-def-alt1", "5.10.82-std-def-alt1", "std-def 5.10.102-alt1"),
    ],
)
def test_find_newer_kernel_selects_the_newest_kernel_of_the_right_flavour(
    tmp_path: Path, target: str, major: int, runs: str, installed: str, newer: str
) -> None:
    """The mock output of apt-cache follows published output from p10 nodes."""
    node = ScriptedNode(tmp_path, target)
    node.write(f"boot/vmlinuz-{installed}")
    node.mock("uname", f"echo {runs}")
    node.mock("rpm", f"echo {major}.4.1")
    offered = [
        "std-def#2:5.10.82-alt1:p10+290646.100.3.1@1638544255",
        "std-def#2:5.10.102-alt1:p10+295939.100.1.1@1645810219",
    ]
    offered += [
        "un-def#1:6.1.32-alt1:p10+1.1.1.1@1",
        "6.12#1:6.12.41-alt1:p11+1.1.1.1@1",
        "rt#1:5.10.199-alt1:p10+1.1.1.1@1",
    ]
    node.mock("apt-cache", "\n".join(f"echo 'kernel-image-{one}'" for one in offered))
    assert node.call("find_newer_kernel").stdout.strip() == newer


@pytest.mark.parametrize(
    ("source", "is_kept"),
    [
        ("rpm [p10] http://mirror/alt p10/branch/noarch classic", True),
        ("rpm [p10] http://profile:8080/alt p10/branch/noarch classic", True),
        ("rpm [p10] file:/srv/alt p10/branch/noarch classic", False),
        ("rpm-dir file:///srv/own x86_64 hasher", False),
        ("rpm cdrom:[ALT Server-V 10.1 x86_64]/ ALTLinux main", False),
    ],
)
def test_an_upgrade_keeps_a_repository_or_names_it(tmp_path: Path, source: str, is_kept: bool) -> None:
    node = ScriptedNode(tmp_path, "alt-p11")
    node.mock("apt-repo", f"echo '{source}'")
    done = node.run("mkdir $staged_sources; stage_sources")
    assert done.returncode == 0 and (source in done.stdout) != is_kept
    staged = (node.root / "etc/apt/p11/sources.list").read_text()
    assert staged.strip() == (source.replace("p10", "p11") if is_kept else "")


def test_leftover_p9_libraries_block_the_upgrade_to_p11(tmp_path: Path) -> None:
    node = ScriptedNode(tmp_path, "alt-p11")
    node.mock("systemctl", "[ $3 = networking ]")  # the node already uses ifupdown2
    node.mock("rpm", "exit 0")
    assert node.call("check_upgrade").returncode == 0
    node.mock("rpm", "[ \"$*\" != '-qa libcrypto10 libssl10' ] || echo libcrypto10-1.0.2u-alt1.p9.2.x86_64")
    assert "apt-get remove libcrypto10 libssl10" in node.call("check_upgrade").stderr


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("hold", "advice"),
    [
        ("^PVE-", "to release the hold: remove pve-qemu from RPM::Hold in {file}"),
        ("^kernel", "for the reason: apt-get -s install pve-qemu zfs"),
    ],
)
def test_held_packages_are_named_with_the_file_that_holds_them(tmp_path: Path, hold: str, advice: str) -> None:
    node = ScriptedNode(tmp_path, "alt-p10")
    file = node.write("etc/apt/apt.conf.d/hold.conf", f'RPM::Hold {{ "{hold}"; }};\n')
    node.write("etc/apt/apt.conf", 'APT::Ignore "x";\n')
    node.mock("apt-config", f"""printf '%s\\n' 'RPM::Hold "";' 'RPM::Hold:: "^alsa-source";' 'RPM::Hold:: "{hold}";'""")
    node.mock("apt-cache", ":")
    node.mock("rpm", "[ $2 != --qf ] || echo 7.4.1")
    node.set_updates(
        "The following packages have been kept back\n  pve-qemu zfs\n0 upgraded, 0 newly installed, 0 removed and 2 not upgraded."
    )
    assert (
        node.call("describe_packages").stdout
        == f"- has no installable updates; kept back: pve-qemu zfs ({advice.format(file=file)})\n"
    )


@pytest.mark.not_quick
def test_rpm_prefers_the_new_branch_from_the_simulation_on_but_only_the_installation_changes_the_node(
    tmp_path: Path,
) -> None:
    node = ScriptedNode(tmp_path, "alt-p11")
    macro = node.write("etc/rpm/macros.d/priority_distbranch", "%_priority_distbranch p10\n")
    node.mock("rpm", "[ $2 != --qf ] || echo 7.4.1")
    node.mock("apt-repo", ":")
    # rpm reads ~/.rpmmacros last.
    priority = f"$(cat {macro} $HOME/.rpmmacros 2>/dev/null | tail -n 1)"
    node.mock("apt-get", f'echo "{priority} $HOME" >>{node.root}/calls')
    staged = f"p11 {node.root}/etc/apt/p11"
    node.run("mkdir $staged_sources; stage_sources; call_apt get -s dist-upgrade")
    assert node.list_calls(r"(?<=distbranch )p1\d /.*") == [staged] and "p10" in macro.read_text()
    assert node.call("install_packages").returncode == 0
    # The download, apt and rpm, and the other packages.
    assert node.list_calls(r"(?<=distbranch )p1\d /.*")[1:] == [staged, "p11 /root", "p11 /root"]
