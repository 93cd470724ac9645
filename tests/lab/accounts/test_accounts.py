"""Administrators log in with the described keys and accounts, and no longer once those have left the description."""

from __future__ import annotations

import subprocess
import tomllib
from pathlib import Path
from typing import Any

import pytest
from helpers.account_support import declare_account, format_table
from helpers.import_facts_support import import_as_toml
from scripts.nodes import PASSWORD
from scripts.plan_support import parse_changes

from lab import addons, real, states
from lab.cluster import Lab
from lab.descriptions import description
from lab.node import Node
from pvegen.probe.script import build_probe_script
from pvegen.tables.accounts.model import compute_fingerprint

pytestmark = [pytest.mark.lab, pytest.mark.real]

ADDRESSES = {"pve1": "10.0.0.11", "pve2": "10.0.0.12"}
SECRET = "correct: horse"
PAM_USER = '[[user]]\nname = "anna@pam"\n'


class SudoLab(Lab):
    """A lab whose nodes have sudo."""

    def install(self, name: str, **more: Any) -> Node:
        node = super().install(name, **more)
        *upper, root = node.lowers
        node.lowers = (*upper, addons.install_packages(root, ["sudo"]), root)
        return node


class Workstation:
    """Logs in to the nodes from the lab's switch, with keys of its own or root's password."""

    def __init__(self, nodes: Lab, folder: Path) -> None:
        self._enter, self._folder = nodes.connect_workstation(), folder
        (folder / "askpass").write_text(f"#!/bin/sh\necho {PASSWORD}\n")
        (folder / "askpass").chmod(0o755)

    def create_key(self, name: str) -> str:
        subprocess.run(
            ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", name, "-f", self._folder / name], check=True
        )
        return (self._folder / f"{name}.pub").read_text().strip()

    def run(self, user: str, key: str, command: str, node: str = "pve1") -> subprocess.CompletedProcess[str]:
        """Runs a command over SSH. An empty KEY logs in by password."""
        options = ["UserKnownHostsFile=/dev/null", "StrictHostKeyChecking=no", "IdentitiesOnly=yes", "LogLevel=error"]
        options += [f"IdentityFile={self._folder / key}", "BatchMode=yes"] if key else ["PubkeyAuthentication=no"]
        words = ["ssh", "-F", "/dev/null", *(f"-o{one}" for one in options), f"{user}@{ADDRESSES[node]}", command]
        askpass = ["env", f"SSH_ASKPASS={self._folder}/askpass", "SSH_ASKPASS_REQUIRE=force"]
        return subprocess.run(
            [*self._enter, *askpass, *words], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=400
        )

    def can_log_in(self, user: str, key: str, node: str = "pve1") -> bool:
        done = self.run(user, key, "true", node)
        assert done.returncode == 0 or "Permission denied" in done.stderr or "expired" in done.stderr, done
        return done.returncode == 0


def describe(*tables: str) -> str:
    return description(real.get_target(), 2, tables="".join(tables))


def can_get_ticket(node: Node) -> bool:
    """Returns whether Proxmox VE's PAM realm accepts anna's password."""
    program = "use PVE::RPCEnvironment; use PVE::Auth::PAM; PVE::RPCEnvironment->setup_default_cli_env();"
    program += "PVE::Auth::PAM->authenticate_user({}, 'pam', 'anna', shift)"
    return node.run(["perl", "-e", program, SECRET]).status == 0


def test_logins_follow_the_description_and_nobody_is_locked_out(tmp_path: Path) -> None:
    with SudoLab(describe(), password_login=True) as nodes:
        states.formed_by_pvecm(nodes)
        node, workstation = nodes["pve1"], Workstation(nodes, tmp_path)
        old, new, anna, stray = map(workstation.create_key, ("old", "new", "anna", "stray"))
        account = declare_account("anna", keys=[anna], sudo=True, groups=["adm"], uid=1500) + PAM_USER

        def run_script(user: str, key: str, words: str = "apply --from accounts", status: int = 0) -> str:
            done = workstation.run(user, key, f"{'' if user == 'root' else 'sudo -n '}sh /root/pve1.sh {words}")
            assert (done.returncode, done.stderr) == (status, ""), done.stdout
            return done.stdout

        # A login by password adds the keys, and only a login by key disables passwords. Anna's password is pending.
        nodes.rebuild(describe(format_table("[ssh]", root_keys=[old], disable_password_login=True), account))
        assert "TODO by hand" in run_script("root", "", status=2)
        assert workstation.can_log_in("root", "") and workstation.can_log_in("root", "old", "pve2")
        assert "TODO by hand" not in run_script("anna", "anna", status=2)
        assert not workstation.can_log_in("root", "")
        nodes.call("pve1", "admit").expect(0)
        nodes.until(lambda: workstation.run("root", "", "true").returncode == 0, "admit allows the password", 30)
        nodes.call("pve1", "close").expect(0)
        nodes.call("pve1", "secret", "account/anna", "--password-fd", "0", stdin=f"{SECRET}\n").expect(0)
        assert can_get_ticket(node) and not workstation.can_log_in("root", "")
        node.run("visudo -c && sshd -t && pvecm updatecerts").check()
        nodes.call("pve1", "verify", "--from", "accounts").expect(0)
        probe = build_probe_script(["accounts", "root-keys"])
        imported = tomllib.loads(
            import_as_toml(*(nodes[name].run("sh -s", stdin=probe, timeout=300).check().stdout for name in ADDRESSES))
        )
        assert imported["ssh"]["root_keys"] == [old]
        assert imported["account"] == [
            {
                "name": "anna",
                "uid": 1500,
                "shell": "/bin/bash",
                "groups": ["adm"],
                "sudo": True,
                "keys": [anna],
                "nodes": ["pve1"],
            }
        ]

        # The key and the account of the login stay. A plan removes what is undescribed, except the nodes' keys.
        node.run(f"useradd -m eve && echo '{stray}' >>/root/.ssh/authorized_keys").check()
        node.run(
            "cd /etc/pve/priv && sed 's/ root@pve2$/ renamed/' authorized_keys >new && mv new authorized_keys"
        ).check()
        exclusive = format_table("[exclusive]", tables=["account", "ssh.root_keys"])
        nodes.rebuild(describe(format_table("[ssh]", root_keys=[new], disable_password_login=True), exclusive))
        assert "# access: account/anna" in run_script("anna", "anna", "apply --only accounts", 2)
        assert "TODO by plan" in run_script("root", "old", "apply --only root-keys", 2)
        assert all(workstation.can_log_in(*login) for login in (("anna", "anna"), ("root", "old"), ("root", "stray")))
        run_script("root", "new", "plan /root/plan --from accounts", 2)
        removals = {change.name for change in parse_changes(node.read("/root/plan")) if change.kind == "removal"}
        assert removals == {"account/eve", f"root-key/{compute_fingerprint(stray)}", "user/anna@pam"}
        done = run_script("root", "new", "apply --plan /root/plan --from accounts")
        assert f"changed: root-key/{compute_fingerprint(stray)}" in done and "changed: account/eve" in done
        assert not any(
            workstation.can_log_in(*login) for login in (("anna", "anna"), ("root", "old"), ("root", "stray"))
        )
        assert not can_get_ticket(node) and node.exists("/home/anna/.bashrc")
        assert "not allowed" in node.run("sudo -l -U anna").stdout
        for name, other in (("pve1", "pve2"), ("pve2", "pve1")):
            nodes[name].run(f"ssh -o BatchMode=yes -o StrictHostKeyChecking=no {ADDRESSES[other]} true").check()
        nodes.call("pve2", "verify", "--only", "root-keys").expect(0)

        # A described account is usable again, and a rollback on a member undoes all three steps.
        nodes.rebuild(describe(format_table("[ssh]", root_keys=[new], disable_password_login=True), account))
        run_script("root", "new", "apply --only accounts --take-back")
        assert workstation.run("anna", "anna", "sudo -n id -u").stdout == "0\n" and can_get_ticket(node)
        nodes.call("pve1", "rollback").expect(0)
        nodes.until(lambda: workstation.run("root", "", "true").returncode == 0, "sshd accepts the password again", 30)
        assert not workstation.can_log_in("anna", "anna") and not workstation.can_log_in("root", "new", "pve2")


def test_each_node_revokes_its_own_key_files_and_ends_lingering(tmp_path: Path) -> None:
    with Lab(describe(), password_login=True) as nodes:
        states.formed_by_pvecm(nodes)
        node, workstation = nodes["pve2"], Workstation(nodes, tmp_path)
        anna = workstation.create_key("anna")
        nodes.rebuild(describe(format_table("[ssh]", root_keys=[anna]), declare_account("anna", keys=[anna])))
        for name in ADDRESSES:
            nodes.call(name, "apply", "--from", "accounts").expect(0)
        node.run(f"echo '{anna}' >/root/.ssh/authorized_keys2").check()
        nodes.call("pve2", "verify", "--only", "accounts").expect(0)
        node.run("loginctl enable-linger anna").check()
        service = "systemd-run --user --unit stay sleep 900"
        nodes.until(lambda: workstation.run("anna", "anna", service, "pve2").returncode == 0, "the service starts", 30)
        assert workstation.run("anna", "anna", "setsid sleep 901 >/dev/null 2>&1 &", "pve2").returncode == 0

        # The second node cannot finish before the first, and names the command that ends the session.
        nodes.rebuild(describe())
        assert "# access: root-key/" in nodes.call("pve2", "apply", "--from", "root-keys").expect(2).stdout
        assert anna not in node.read("/root/.ssh/authorized_keys2") and workstation.can_log_in("root", "anna", "pve2")
        nodes.call("pve1", "apply", "--only", "root-keys").expect(0)
        assert not workstation.can_log_in("root", "anna", "pve2") and not workstation.can_log_in("anna", "anna", "pve2")
        listed = nodes.call("pve2", "apply", "--only", "accounts").expect(2).stdout
        assert "sleep session-" in listed and not node.exists("/var/lib/systemd/linger/anna")
        node.run(listed.split("end them: ")[1].splitlines()[0])
        nodes.until(lambda: node.run("pgrep -u anna").status == 1, "the processes end", 30)
        nodes.call("pve2", "apply", "--only", "accounts").expect(0)

        # Without a session, the end of lingering stops the user's services.
        first = nodes["pve1"]
        first.run("loginctl enable-linger anna").check()
        nodes.until(lambda: workstation.run("anna", "anna", service).returncode == 0, "the service starts", 30)
        nodes.call("pve1", "apply", "--only", "accounts").expect(0)
        assert first.run("pgrep -u anna").status == 1
