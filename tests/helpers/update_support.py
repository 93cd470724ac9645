"""Runs update.sh, or single functions of it, on a directory tree with scripted programs."""

from __future__ import annotations

import json
import re
import subprocess
from pathlib import Path

from helpers import workstation
from pvegen.compose.update import UPDATE, plan_update_script
from pvegen.targets import get_builtin_targets

LOCK = "etc/pve/pvegen-update/pve1"
GIGABYTE = 1 << 30
Result = subprocess.CompletedProcess[str]
_SCRIPTS: dict[str, str] = {}
# `apt-cache policy PACKAGE...` with faultless repositories: those of the next release if it is staged or offered.
POLICY = r"""
case $* in *'policy '*) ;; *) exit ;; esac
major=$(sed -n 's/^Inst pve-manager [^(]*(//p' {root}/simulation 2>/dev/null | grep . || dpkg-query -W Version)
case $* in *SourceParts={root}/etc/apt/*) major={next_major} ;; esac
for package in pve-manager:${{major%%.*}}.0 base-files:$((${{major%%.*}} + 4)).0; do
    printf '%s:\n  Candidate: %s\n     %s 500\n' ${{package%:*}} ${{package#*:}} ${{package#*:}}
    echo '        500 http://mirror suite/main amd64 Packages'
done"""


def build_script(folder: Path, tables: str = "", **described: object) -> str:
    """Return the update.sh of a small description with further tables, or "" if it has none."""
    text = workstation.describe_small_cluster(**described) + tables  # type: ignore[arg-type]
    if text not in _SCRIPTS:
        values = plan_update_script(workstation.load_view_from_text(text, folder), get_builtin_targets())
        _SCRIPTS[text] = workstation.get_renderer().render_auxiliary_script(UPDATE, values[UPDATE]) if values else ""
    return _SCRIPTS[text]


class ScriptedNode:
    """The node pve1 of a healthy three-node cluster without guests or updates. Its clock advances only in `sleep`."""

    def __init__(self, folder: Path, target: str = "pve-9", tables: str = "", **described: object) -> None:
        self.folder, self.root, self.bin = folder, folder / "node", folder / "bin"
        self.bin.mkdir()
        script = build_script(folder, tables, target=target, **described)
        script = script.replace("PATH=/usr/sbin:/usr/bin:/sbin:/bin", f"PATH={self.bin}:/usr/bin:/bin")
        script = re.sub(
            r"/etc/|/root/update|(?<!pending)/boot|/dev/disk/|/lib/modules|/run/|/var/log/|/var/lib/pvegen[/-]|/var/lib/dkms|/usr/local/|/sys/class/|/sys/block/|/proc/self/mountinfo|/proc/uptime|/proc/.*/boot_id",
            rf"{self.root}\g<0>",
            script,
        )
        script = script.replace(" (/usr)?/(lib", f" {self.root}(/usr)?/(lib").replace(
            "/proc/[0-9]*/", f"{self.root}/proc/[0-9]*/"
        )
        self.script = script.removesuffix('main "$@"\n')
        for path in ("run/x", "root/x", "var/lib/x", "var/log/pvegen-update.log", "calls"):
            self.write(path)
        self.write("etc/corosync/corosync.conf", "totem {\n  cluster_name: small\n}\n")
        self.write("proc/uptime", "0.00\n")
        self.write("proc/sys/kernel/random/boot_id", "first-boot\n")
        self.set_members(pve1=1, pve2=1, pve3=1)
        self.mock(
            "sleep", f"IFS=. read -r now _ <{self.root}/proc/uptime; echo $((now + 100)).00 >{self.root}/proc/uptime"
        )
        self.mock("uname", "case $1 in -n) echo pve1 ;; *) echo 6.8.12-9-pve ;; esac")
        self.mock("id", "echo 0")
        self.mock("systemctl", 'case $1 in is-active) [ "$3" = pve-ha-lrm ] ;; esac')
        self.mock("ssh", "case $* in *' due'*) echo '- - is up to date' ;; esac")
        self.mock("corosync-quorumtool", "printf '%s\\n' 'Total votes: 3' 'Quorum: 2' '1 1 10.0.0.1 (local)'")
        self.mock("pvesh", f'cat "{self.root}/api$2.json"')
        for program in ("apt-get", "apt-mark", "dpkg", "qm", "pct", "ha-manager"):
            self.mock(program, ":")
        self.set_version("8.4.1")
        self.mock("apt-cache", POLICY.format(root=self.root, next_major=re.findall(r"oldest_major='(\d+)", script)[0]))
        if target.startswith("alt-"):
            self.write("etc/apt/sources.list.d/mirror.list", "rpm http://mirror/alt x86_64 classic\n")
        self.set_api("/nodes/pve1/tasks", [])
        self.set_memory(pve2=10, pve3=10)

    def mock(self, program: str, shell: str) -> None:
        """Replace a program by shell code. Each call is recorded, see `list_calls`."""
        (self.bin / program).write_text(f'#!/bin/sh\necho "{program} $*" >>{self.root}/calls\n{shell}\n')
        (self.bin / program).chmod(0o755)

    def list_calls(self, pattern: str) -> list[str]:
        """Return the part of each recorded call that matches the pattern."""
        return [
            found[0] for line in (self.root / "calls").read_text().splitlines() if (found := re.search(pattern, line))
        ]

    def write(self, path: str, text: str = "") -> Path:
        place = self.root / path
        place.parent.mkdir(parents=True, exist_ok=True)
        place.write_text(text)
        return place

    def set_api(self, path: str, answer: object) -> None:
        self.write(f"api{path}.json", json.dumps(answer))

    def set_members(self, *, quorate: int = 1, **online: int) -> None:
        nodes = {name: {"id": 1, "online": on, "ip": f"10.0.0.{name[-1]}"} for name, on in online.items()}
        self.write(
            "etc/pve/.members", json.dumps({"cluster": {"name": "small", "quorate": quorate}, "nodelist": nodes})
        )

    def set_memory(self, **gigabytes: int) -> None:
        rows = [
            {"type": "node", "node": name, "status": "online", "maxmem": size * GIGABYTE}
            for name, size in gigabytes.items()
        ]
        self.set_api("/cluster/resources", rows)

    def set_version(self, version: str, status: str = "ii ") -> None:
        """Set the version of pve-manager, and dpkg's status of one more package."""
        files = f'shift; for name; do cat "{self.root}/files/$name"; done'
        # The real program prints a line break only if the format has one.
        versions = f"*'Version}}\\n'*) echo {version} ;; *Version*) printf {version}"
        self.mock(
            "dpkg-query",
            f"case $* in -L*) {files} ;; {versions} ;; *) printf 'ii \\n{status}\\n' ;; esac",
        )

    def set_updates(self, simulation: str) -> None:
        """Set what `apt-get -s dist-upgrade` prints."""
        self.mock(
            "apt-get", f"case $* in *'-s dist-upgrade') cat {self.write('simulation', simulation + chr(10))} ;; esac"
        )

    def add_guest(
        self,
        number: int,
        *,
        tool: str = "qm",
        node: str = "pve1",
        config: str = "",
        status: str = "running",
        memory: int = 1024,
        **precondition: object,
    ) -> None:
        """Add a guest. `qm` and `pct` then list, start and shut down the guests, but do not migrate them."""
        self.write(f"etc/pve/nodes/{node}/{'qemu-server' if tool == 'qm' else 'lxc'}/{number}.conf", config)
        self.write(f"guests/{node}/{tool}/{number}", f"{status} {memory}\n")
        self.set_api(f"/nodes/{node}/qemu/{number}/migrate", precondition)
        for name, row in (("qm", "$id VM $id $state $memory 32.00 77"), ("pct", "$id $state name")):
            self.mock(
                name,
                f"""
                cd {self.root}/guests/pve1/{name} 2>/dev/null || exit 0
                case $1 in
                    list) echo VMID; for id in *; do read -r state memory <$id; echo "{row}"; done ;;
                    status) read -r state _ <$2; echo "status: $state" ;;
                    start | resume) echo running 1 >$2 ;;
                    shutdown) grep -q running $2 && echo stopped 1 >$2 ;;
                esac""",
            )

    def set_ha(self, resources: str, **status: object) -> None:
        """Configure HA resources, and the manager's status. The timestamp changes with each `sleep`."""
        self.write("etc/pve/ha/resources.cfg", resources)
        path = self.write(
            "etc/pve/ha/manager_status", json.dumps({"timestamp": 1, "node_status": {"pve1": "online"}, **status})
        )
        self.mock("ha-manager", "[ $1 != help ] || echo 'ha-manager crm-command node-maintenance enable <node>'")
        with (self.bin / "sleep").open("a") as sleep:
            sleep.write(f"""sed -i 's/"timestamp": [0-9]*/"timestamp": 1'$now/ {path}\n""")

    def run(self, shell: str, answer: str = "") -> Result:
        """Run shell code after the script's definitions."""
        script = self.folder / UPDATE
        script.write_text(
            f"{self.script}action='' off='' force='' source_dir='' kind=- state='- is up to date'\n{shell}\n"
        )
        return subprocess.run(["sh", str(script)], input=answer, capture_output=True, text=True, check=False)

    def call(self, *words: str, answer: str = "") -> Result:
        """Call one function; `call("main", ...)` runs the whole script."""
        return self.run(" ".join(f"'{word}'" for word in words), answer)
