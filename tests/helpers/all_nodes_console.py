"""The whole all_nodes.sh at the console of pve1, with mocks of ssh, of the node scripts and of update.sh."""

from __future__ import annotations

import json
import os
import tarfile
from pathlib import Path

from helpers.all_nodes_support import render_functions
from helpers.shell_runner import ShellResult, ShellRunner

STICK = "/mnt/usb"
BUNDLE = f"{STICK}/office"
REPORT = f"{STICK}/office.report"
LAUNCHER = f"pvegen-bundle {STICK}/office.tar"
COPY = "/var/cache/pvegen-medium"
COPIES = {"pve1": COPY, "pve2": "/var/cache/pve2-medium"}
PACKAGE = "trixie/proxmox/pool/tool_1_amd64.deb"
BOOT_ID = "/proc/sys/kernel/random/boot_id"
FIRST_BOOT, SECOND_BOOT = "1" * 36, "2" * 36

# Both nodes share one directory tree, apart from the two renamed folders.
_SSH = """
for argument; do
    case $argument in HostKeyAlias=*) export NODE="${argument#*=}" ;; esac
done
eval "$(printf '%s\\n' "$argument" | sed "s/cache.pvegen-medium/cache\\/$NODE-medium/g; s/all-nodes[.]pve1/$NODE/g")"
"""
# /srv/NODE.COMMAND may change the variables, or exit.
_NODE_SCRIPT = """
call=$1 status=0 changes='change files file motd' receipt_lines=''
if [ -e "/srv/$NODE.$call" ]; then . "/srv/$NODE.$call"; fi
case $call in
    lacks-packages) exit 1 ;;
    copy-scripts) exec cp "$0" "${0%/*}/update.sh" /root/ ;;
    copy-for-update) cp "$0" "/root/$NODE.next.sh" && exec cp "${0%/*}/update.sh" /root/ ;;
    plan) printf '%s\\n' 'pvegen-plan 1' "node $NODE" "$changes" 'code X' >"$2" ;;
esac
case $* in *--medium*) echo "$NODE $call --medium" ;; *) echo "$NODE $call" ;; esac >>/srv/events
for receipt; do :; done
printf '%s\\n' 'pvegen-receipt 1' "node $NODE" "call $call" "status $status" "$receipt_lines" >"$receipt"
exit "$status"
"""
# Each run executes the next line of /srv/responses.
_UPDATE_SCRIPT = """
cluster=office
lock_dir=/etc/pve/pvegen-update
if [ "$*" = package-data ]; then echo 'pvegen-packages 1' && exit; fi
case ${1:-/} in
    /*) echo "$NODE survey" ;;
    *) echo "$NODE $1" ;;
esac >>/srv/events
name_step() { printf '%s\\n' "pvegen-state $1 ${3:-is outdated}" "pvegen-next $1 $2"; }
response=$(head -n 1 /srv/responses)
sed -i 1d /srv/responses
eval "${response:-exit 99}"
"""
_TERMINAL = """
has_terminal() { true; }
ask_yes() { typed_answer=""; echo "$1"; echo question >>/srv/events; ! echo "$1" | grep -q -s -F -f /srv/declined; }
page_rows() { printf '%s\\n' "$1" "$2"; }
print_wrapped() { printf '%s\\n' "$@"; }
print_login() { true; }
print_login_connection() { true; }
"""


class Console(ShellRunner):
    """The administrator confirms each question, unless /srv/declined has a part of its text."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder, "")
        self.write(f"{BUNDLE}/pve1.sh", _NODE_SCRIPT)
        self.write(f"{BUNDLE}/pve2.sh", _NODE_SCRIPT)
        self.write(f"{BUNDLE}/update.sh", _UPDATE_SCRIPT)
        self.write("/var/lib/pvegen/office/newest.sh", _NODE_SCRIPT)
        self.write(BOOT_ID, f"{FIRST_BOOT}\n")
        self.get_path("/var/cache").mkdir()
        self.get_path("/etc/pve/pvegen-update").mkdir()
        self.get_path(STICK).chmod(0o700)
        self.set_members("pve1", "pve2")
        self.mock("ssh", _SSH)
        self.mock("uname", "echo pve1")
        self.mock("stty")
        self.mock("tty", "echo not a tty; exit 1")
        self.mock("setsid", 'exec "$@"')
        self.mock("df", "echo Avail; echo ' 256'")
        self.mock("pgrep", "exit 1")
        self.mock("systemctl", "echo inactive; exit 3")
        self.mock("findmnt", f"case $* in *' /') echo / ;; *TARGET*) echo {STICK} ;; *UUID*) echo AB-12 ;; esac")

    def set_members(self, *names: str, cluster: str = "office", offline: str = "") -> None:
        nodes = {name: {"id": 1, "online": 1, "ip": "192.0.2.1"} for name in names}
        nodes |= {name: {"id": 1, "online": 0} for name in offline.split()}
        members = {"version": 1, "cluster": {"name": cluster, "quorate": 1}, "nodelist": nodes}
        self.write("/etc/pve/.members", json.dumps(members))

    def add_medium(self, options: str = "") -> None:
        self.write(f"{STICK}/trixie/pvegen-medium")
        self.write(f"{STICK}/trixie/update.list", f"deb {options} file:/usb/trixie/proxmox trixie pve-enterprise\n")
        self.write(f"{STICK}/{PACKAGE}", "new").chmod(0o600)

    def set_responses(self, *responses: str) -> None:
        """Sets the shell code for each run of update.sh."""
        self.write("/srv/responses", "".join(f"{response}\n" for response in responses))

    def call(self, arguments: str, setup: str = "") -> ShellResult:
        """Runs all_nodes.sh as the launcher does. `setup` is shell code that precedes its `main`."""
        return self.run_functions(f"{setup}\nmain {arguments}")

    def run_functions(self, commands: str) -> ShellResult:
        functions = render_functions().replace("-user 0", f"-user {os.getuid()}")
        self.write(f"{BUNDLE}/all_nodes.sh", f"{functions}{_TERMINAL}{commands}\n")
        self.write("/srv/events")
        return self.run(f"""
            (cd {BUNDLE} && sha256sum *.sh >SHA256SUMS)
            NODE=pve1 PVEGEN_BUNDLE={STICK}/office.tar sh {BUNDLE}/all_nodes.sh
        """)

    def list_events(self, word: str = "") -> list[str]:
        """Returns the questions and the scripts' runs of the last call, if they contain the word."""
        return [event for event in self.get_path("/srv/events").read_text().splitlines() if word in event]

    def list_copies(self) -> list[str]:
        """Returns the paths of all copies of the medium, also of incomplete ones."""
        return sorted((f"/var/cache/{path.name}" for path in self.get_path("/var/cache").iterdir()), reverse=True)

    def list_report(self, path: str = REPORT) -> list[str]:
        with tarfile.open(self.get_path(path)) as archive:
            return archive.getnames()
