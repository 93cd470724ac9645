"""The lab's workstation: the machine's programs and files, on the nodes' network, with a home folder of its own.

It runs in the network namespace of the main switch, which has no connection to the machine's network. ssh and
ssh-keygen find the home folder through getpwuid(3), so a mount namespace gives them another /etc/passwd.
"""

import os
import shutil
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

# Other variables could lead ssh to the user's keys and real servers: SSH_AUTH_SOCK, GIT_SSH_COMMAND, XDG_CONFIG_HOME.
KEPT_VARIABLES = ("PATH", "VIRTUAL_ENV", "TERM", "LANG", "LANGUAGE", "TZ", "EDITOR", "PAGER", "NO_COLOR", "SUDO_UID")
KEPT_PREFIXES = ("LC_", "PVEGEN_", "GIT_AUTHOR_", "GIT_COMMITTER_")
DEFAULT_GIT_IDENTITY = {"user.name": "Lab user", "user.email": "lab@example.org"}
# The machine's ssh_config is hidden, because a ControlPath or ProxyCommand can reach real servers without a network.
# A name service cache, such as nscd, could still answer with the real home folder.
_ENTER = """
mount --bind "$HOME/.passwd" /etc/passwd || exit
[ ! -e /etc/ssh/ssh_config ] || mount --bind /dev/null /etc/ssh/ssh_config || exit
if [ "$(getent passwd 0 | cut -d: -f6)" != "$HOME" ]; then
    echo "Error: ssh would use root's real home folder. Stop nscd, or remove its passwd cache." >&2
    exit 1
fi
exec "$@"
"""


def create_home(home: Path) -> None:
    """Creates the workstation's home folder, unless it exists. Only the user's git identity is copied to it."""
    if home.exists():
        return
    (home / ".ssh").mkdir(mode=0o700, parents=True)
    (home / ".passwd").write_text(replace_root_home(Path("/etc/passwd").read_text(), home))
    (home / ".bashrc").write_text("PS1='(lab) \\w\\$ '\n")
    for key, default in DEFAULT_GIT_IDENTITY.items() if shutil.which("git") else ():
        value = subprocess.run(["git", "config", key], capture_output=True, text=True, check=False).stdout.strip()
        subprocess.run(["git", "config", "--file", str(home / ".gitconfig"), key, value or default], check=True)


def replace_root_home(passwd: str, home: Path) -> str:
    """Returns the text of /etc/passwd with HOME as the home folder of every account with user ID 0."""
    accounts = [line.split(":") for line in passwd.splitlines()]
    for fields in accounts:
        if fields[2:3] == ["0"]:
            fields[5] = str(home)
    return "".join(f"{':'.join(fields)}\n" for fields in accounts)


def build_environment(outer: Mapping[str, str], home: Path) -> dict[str, str]:
    """Returns the workstation's environment. The lab's own pvegen is used only if the user's PATH has none."""
    kept = {name: value for name, value in outer.items() if name in KEPT_VARIABLES or name.startswith(KEPT_PREFIXES)}
    path = os.pathsep.join([outer.get("PATH", os.defpath), str(Path(sys.executable).parent)])
    return kept | {"PATH": path, "HOME": str(home), "USER": "root", "LOGNAME": "root"}


def build_command(enter_network: Sequence[str], command: Sequence[str]) -> list[str]:
    """Returns the words that run COMMAND on the workstation. They need the environment of `build_environment`."""
    return [*enter_network, "unshare", "--mount", "--propagation", "private", "sh", "-c", _ENTER, "shell", *command]
