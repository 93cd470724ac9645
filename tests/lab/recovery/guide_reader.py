"""Reads the commands of the recovery guides, and types them on the workstation and the nodes of a lab."""

from __future__ import annotations

import re
import shlex
import subprocess
import sys
from pathlib import Path

from scripts.nodes import PASSWORD as ROOT_PASSWORD
from scripts.support import ROOT

from lab.cluster import Lab
from lab.node import Node
from lab.offboarding import Administrator, get_address
from lab.runbook.test_node_replacement import run

SECRET = "a long secret for the copies"
PASSWORD = "correct-horse"
ANSWERS = {"Secret of the copies": SECRET, "(yes/no": "yes", "'s password": ROOT_PASSWORD}
# The guides' addresses, and the numbers of their nodes.
EXAMPLE_ADDRESSES = {"10.0.0.251": 1, "10.0.0.252": 2, "10.10.10.1": 1}


def read_guide_section(heading: str, guide: str) -> str:
    """Returns a section of a guide, with the lab's names and addresses."""
    section = (ROOT / "docs" / guide).read_text("utf-8").split(f"\n## {heading}\n")[1].split("\n## ")[0]
    for example, number in EXAMPLE_ADDRESSES.items():
        section = section.replace(example, get_address(number))
    return section.replace("office", "mypve")


def read_guide_commands(heading: str, guide: str = "dead-cluster.md") -> dict[int, list[str]]:
    """Returns the lines of the console blocks in a section of a guide, by step."""
    steps = re.split(r"(?m)^\d+\. ", read_guide_section(heading, guide))[1:]
    return {number: re.findall(r"(?m)^ +((?:\$|pve1#) .*)", step) for number, step in enumerate(steps, 1)}


class GuideReader(Administrator):
    """An administrator who types the commands of the guide, and answers their questions."""

    def __init__(self, nodes: Lab, folder: Path) -> None:
        super().__init__(nodes, folder)
        (folder / "key.pub").write_text(self._public)
        (folder / ".ssh").mkdir()
        # Like the workstation's ssh, these use only the files in its folder.
        programs = {
            "pvegen": f'exec {sys.executable} -m pvegen "$@"',
            "scp": f'exec /usr/bin/scp -F {folder}/config "$@"',
            "ssh-keygen": f'exec /usr/bin/ssh-keygen -f {folder}/known "$@"',
            "ssh-copy-id": f"HOME={folder} SSH_ASKPASS={folder}/bin/answer SSH_ASKPASS_REQUIRE=force "
            f'exec /usr/bin/ssh-copy-id -i {folder}/key.pub "$@"',
            "answer": f"case $1 in *yes/no*) echo yes ;; *) echo {ROOT_PASSWORD} ;; esac",
        }
        for name, command in programs.items():
            (folder / "bin" / name).write_text(f"#!/bin/sh\n{command}\n")
            (folder / "bin" / name).chmod(0o755)

    def run_shell(self, command: str, given: str = "") -> str:
        words = [*self._nodes.switch.enter(), "sh", "-c", command]
        done = subprocess.run(
            words, cwd=self.folder, env=self.env, input=given, capture_output=True, text=True, timeout=900, check=False
        )
        print(f"$ {command}\n{done.stdout}{done.stderr}", flush=True)
        assert done.returncode == 0
        return done.stdout

    def follow(self, node: Node, lines: list[str]) -> str:
        """Runs these lines of the guide on the workstation and the node, and returns their output."""
        assert lines
        output = ""
        for line in lines:
            prompt, command = line.split(" ", 1)
            if prompt != "$":
                result = node.run(f"cd /root; {command}", answers=ANSWERS, timeout=300)
                print(f"{line}\n{result.stdout}", flush=True)
                output += result.check().stdout
            elif command.startswith("pvegen apply"):
                # Without a terminal, the missing secrets stay pending.
                output += self.run_shell(f"{command} --yes --allow-removals --no-lint || [ $? = 4 ]")
            elif command.startswith("pvegen "):
                output += self.run_shell(
                    f"{command} --no-lint" if "secret" not in command else command, f"{PASSWORD}\n"
                )
            else:
                output += self.run_shell(command)
        return output

    def fetch_new_copy(self, node: Node) -> None:
        """Runs the node's nightly job, and keeps its copy under the name that the guide uses."""
        run(node, "systemctl start pvegen-copy.service")
        path = run(node, f"ls /srv/tank/pvegen-copies/mypve/{node.name}/*.copy").split()[-1]
        self.run_shell(f"scp root@{get_address(int(node.name[-1]))}:{path} FILE.copy")

    def get_api_status(self, path: str, *options: str) -> str:
        """Returns the HTTP status of a request to pve1. Its certificate must be from the CA in ca.pem."""
        words = ["curl", "-s", "--cacert", "ca.pem", "--noproxy", "*", "--retry", "10", "--retry-all-errors"]
        words += ["-o", "/dev/null", "-w", "%{http_code}", *options, f"https://{get_address(1)}:8006/api2/json/{path}"]
        return self.run_shell(shlex.join(words))
