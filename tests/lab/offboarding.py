"""A cluster in which Eve has every kind of access, and the real logins that test each kind."""

from __future__ import annotations

import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from helpers.account_support import declare_account, format_table
from scripts.workstation import SSHWorkstation

from . import addons, real, states
from .cluster import Lab
from .descriptions import PVE, describe_cluster

PASSWORD = "correct-horse"
KINDS = {"root key", "sudo", "password", "token"}
# The saved state keeps Eve's secrets on the first node's disk.
_SECRETS = ("eve", "eve.pub", "eve.token")
_COMMON = """[watch]
[exclusive]
tables = ["user", "group", "token", "role", "acl", "account", "ssh.root_keys"]
except = ["root-key/root@desk"]
"""


def describe(count: int = 3, key: str = "") -> str:
    """Returns the description. With her public key, Eve is in it."""
    tables = [
        format_table("[ssh]", root_keys=[key]),
        declare_account("eve", keys=[key], sudo=True),
        format_table("[[user]]", name="eve@pve"),
        format_table("[[token]]", user="eve@pve", name="ci", privsep=False),
        format_table("[[acl]]", path="/", users=["eve@pve"], roles=["Administrator"]),
    ]
    return describe_cluster(PVE, count, tables=_COMMON + "".join(tables if key else ()))


def get_address(number: int) -> str:
    return f"10.0.0.{10 + number}"


class Administrator(SSHWorkstation):
    """The workstation that runs pvegen."""

    def __init__(self, nodes: Lab, folder: Path) -> None:
        super().__init__(nodes, folder, get_address)

    def run(self, status: int, *arguments: str, given: str = "") -> subprocess.CompletedProcess[str]:
        result = self.pvegen(*arguments, given=given)
        print(f"$ pvegen {' '.join(arguments)}\n{result.stdout}{result.stderr}", flush=True)
        assert result.returncode == status
        return result

    def build(self, text: str) -> None:
        (self.folder / "cluster.toml").write_text(text, "utf-8")
        self.run(0, "build", "--no-lint")


class Eve:
    """Logs in to the nodes from the lab's switch, with the secrets of the saved state."""

    def __init__(self, nodes: Lab, folder: Path) -> None:
        self._enter, self._folder = nodes.connect_workstation(), folder
        for name in _SECRETS:
            (folder / name).write_text(nodes["pve1"].read(f"/root/{name}"))
            (folder / name).chmod(0o600)
        self.key = (folder / "eve.pub").read_text().strip()

    def list_logins(self, *numbers: int) -> dict[str, set[str]]:
        """Returns the kinds of login that work, for each of these nodes on which any works."""
        attempts = [(number, kind) for number in numbers for kind in KINDS]
        with ThreadPoolExecutor(len(attempts)) as pool:
            results = list(pool.map(lambda attempt: self._can_log_in(*attempt), attempts))
        found: dict[str, set[str]] = {}
        for (number, kind), works in zip(attempts, results, strict=True):
            if works:
                found.setdefault(f"pve{number}", set()).add(kind)
        return found

    def _can_log_in(self, number: int, kind: str) -> bool:
        address = get_address(number)
        if kind == "root key":
            return self._try_ssh(f"root@{address}", "true")
        if kind == "sudo":
            return self._try_ssh(f"eve@{address}", "sudo -n true")
        if kind == "password":
            return self._try_api(address, "access/ticket", "-d", f"username=eve@pve&password={PASSWORD}")
        token = (self._folder / "eve.token").read_text().strip()
        return self._try_api(address, "version", "-H", f"Authorization: PVEAPIToken={token}")

    def _try_ssh(self, destination: str, command: str) -> bool:
        options = ["UserKnownHostsFile=/dev/null", "StrictHostKeyChecking=no", "IdentitiesOnly=yes", "BatchMode=yes"]
        words = ["ssh", "-F", "/dev/null", "-i", str(self._folder / "eve"), *(f"-o{one}" for one in options)]
        done = self._run(*words, destination, command)
        # An unreachable node would prove nothing.
        assert done.returncode == 0 or "Permission denied" in done.stderr or "expired" in done.stderr, done
        return done.returncode == 0

    def _try_api(self, address: str, path: str, *options: str) -> bool:
        words = ["curl", "-s", "-k", "--noproxy", "*", "--retry", "10", "--retry-all-errors", "-o", "/dev/null"]
        status = self._run(*words, "-w", "%{http_code}", *options, f"https://{address}:8006/api2/json/{path}").stdout
        assert status in ("200", "401")
        return status == "200"

    def _run(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [*self._enter, *words], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=400, check=False
        )


def install_sudo(lab: Lab, name: str) -> None:
    """Installs sudo on a node unless it has it. An installation from the ISO does not."""
    root = real.find_root()
    if root and not lab[name].exists("/usr/bin/sudo"):
        for package in addons.download_packages(root.path, ["sudo"]):
            lab[name].put(f"/srv/{package.name}", package.read_bytes())
        lab[name].run("dpkg -i /srv/*.deb", timeout=300).check()


@states.recipe(base=states.formed_by_pvecm)
def onboard_eve(lab: Lab) -> None:
    """Gives Eve her access on all nodes, with pvegen."""
    lab.until_whole(limit=300)
    for name in lab.node:
        install_sudo(lab, name)
    lab["pve1"].run("ssh-keygen -q -t ed25519 -N '' -C eve -f /root/eve").check()
    with tempfile.TemporaryDirectory() as folder:
        administrator = Administrator(lab, Path(folder))
        administrator.build(describe(key=lab["pve1"].read("/root/eve.pub").strip()))
        administrator.run(4, "run", "apply")  # her secrets are still missing
        administrator.run(0, "run", "secret", "user/eve@pve", given=f"{PASSWORD}\n")
        lab["pve1"].put("/root/eve.token", administrator.run(0, "run", "secret", "token/eve@pve!ci").stdout)
