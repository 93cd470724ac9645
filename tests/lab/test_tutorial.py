"""docs/tutorial.md on booted nodes, through `make lab` and `make lab-shell`."""

import os
import pwd
import re
import sys
from pathlib import Path

import pytest
from pages.runner import PageRunner, PageWorkstation
from sandbox import workdir

from .command_support import FOLDERS, WORDS, looks_for_leftovers

PAGE = (workdir.PROJECT / "docs" / "tutorial.md").read_text("utf-8")
ADDRESSES = ("10.0.0.251", "10.0.0.252", "10.0.0.253")
# Answers the prompts of ssh and ssh-keygen, in place of the user.
ASKPASS = '#!/bin/sh\ncase $1 in *yes/no*) echo yes ;; *"password:"*) echo secret ;; *) echo ;; esac\n'


def find_command(pattern: str) -> str:
    """Returns the one line of the tutorial that starts with PATTERN."""
    (line,) = re.findall(rf"(?m)^{pattern}.*", PAGE)
    return str(line)


def list_real_ssh_files() -> dict[Path, int]:
    """Returns the modification times of the user's real ~/.ssh and its files."""
    folder = Path(pwd.getpwuid(os.getuid()).pw_dir, ".ssh")
    return {path: path.lstat().st_mtime_ns for path in (folder, *folder.glob("*")) if os.path.lexists(path)}


class LabWorkstation(PageWorkstation):
    """A workstation that starts the lab where the tutorial first needs SSH, and continues in the lab's shell."""

    def __init__(self, folder: Path, lab: Path) -> None:
        tools = folder / "bin"
        path = f"{tools}:{os.environ['PATH']}"
        own = {name: value for name, value in os.environ.items() if name.startswith("PVEGEN_")}
        super().__init__(folder, {**own, "PATH": path, "PYTHONPATH": FOLDERS, "PVEGEN_LAB": str(lab)})
        self._lab, self._askpass = lab, tools / "askpass"
        (self.home / "pvegen").symlink_to(workdir.PROJECT)
        tools.mkdir()
        pvegen = f'#!/bin/sh\nPYTHONPATH="{workdir.PROJECT}" exec "{sys.executable}" -P -m pvegen "$@"\n'
        for name, text in {"pvegen": pvegen, "askpass": ASKPASS}.items():
            (tools / name).write_text(text)
            (tools / name).chmod(0o755)

    def check(self, script: str) -> str:
        status, output = self.run(script)
        assert status == 0, output
        return output

    def type_in_lab_shell(self, *lines: str) -> str:
        return self.check("\n".join([f"{find_command('make .* lab-shell').partition('#')[0]} <<'END'", *lines, "END"]))

    def connect(self) -> None:
        self.check(find_command("make .* lab FILE="))
        # This comes before ssh-keygen, which would otherwise write to the real home folder.
        assert f"userknownhostsfile {self._lab}/nodes/" in self.type_in_lab_shell(f"ssh -G {ADDRESSES[0]}")
        copy_key = find_command("ssh-copy-id").partition("#")[0]
        output = self.type_in_lab_shell(
            f"export SSH_ASKPASS={self._askpass} SSH_ASKPASS_REQUIRE=force",
            f"echo | {find_command('ssh-keygen')}",
            *(f"{copy_key.replace(ADDRESSES[0], address)} </dev/null" for address in ADDRESSES),
        )
        assert output.count("Number of key(s) added: 1") == len(ADDRESSES), output
        Path(self.state).unlink()  # it has the variables of the outer shell
        self._enter_network = [*WORDS, "shell"]


@looks_for_leftovers
@pytest.mark.lab
@pytest.mark.target("pve-9")
def test_tutorial_runs_in_the_lab(lab_folder: Path, tmp_path_factory: pytest.TempPathFactory) -> None:
    """The tutorial forms and changes a cluster from the lab's shell, which has its own network and SSH files.

    Section 1 needs a package index, and is left to tests/pages.
    """
    before = list_real_ssh_files()
    workstation = LabWorkstation(tmp_path_factory.mktemp("tutorial"), lab_folder)
    shown = PageRunner(workstation, lambda _: workstation).page(PAGE[PAGE.index("## 2 ") :])
    assert shown.count("\nCluster complete: ") == 3, shown

    node = workstation.check(f"ssh root@{ADDRESSES[1]} 'ip -4 route; readlink /etc/localtime'")
    assert "default via 10.0.0.1 dev vmbr0" in node and "Europe/Lisbon" in node
    links = workstation.check("ip -brief link | cut -d@ -f1 | cut -d' ' -f1").split()
    assert links == ["lo", "sw0", "port0", "port1", "port2"]
    assert list_real_ssh_files() == before
