"""Gives the processor time of `check` and `verify` on a real member in calls of `pveversion`, beside the last release.

    PVEGEN_ROOT=DIR python tests/bench/in_pveversion.py

docs/development/decisions/speed.md describes the method.
"""

from __future__ import annotations

import statistics
import sys
from collections import defaultdict
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from history import LAST_RELEASE, RELEASED_VERSIONS, build_with_release
from lab import real
from lab.cluster import Lab
from lab.descriptions import description
from lab.node import Node
from lab.storage_reports import wait_for_new_report
from member import measure_command, switch_to_script
from scripts.support import PLACE, build

ACTIONS = ("check", "verify")
ROUNDS = 3
TABLES = """
[firewall]
management = ["10.0.0.0/24"]
[[storage]]
id = "dumps"
type = "dir"
path = "/srv/dumps"
content = ["backup"]
[[backup]]
id = "nightly"
storage = "dumps"
time = "21:00"
[[group]]
name = "admins"
""" + "".join(f'[[user]]\nname = "{name}@pam"\ngroups = ["admins"]\n' for name in ("anna", "ben", "carl"))
# Like any update. From then on, pvedaemon's start no longer proves that the API loads.
CHANGE_LIBRARY = "touch /usr/lib/*-linux-gnu"
# pveversion takes twice as long with APT's package lists, which would flatter the result.
REMOVE_LISTS = "rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin"


def compare_with_last_release(node: Node, text: str) -> None:
    """Prints the cost of each action for pve1 of a description. The two scripts and pveversion take turns."""
    scripts = {"now": build(text)["pve1"], "then": build_with_release(LAST_RELEASE, text)["pve1"]}
    seconds: dict[tuple[str, str], list[float]] = defaultdict(list)
    unit = []
    node.run(f"{CHANGE_LIBRARY} && {REMOVE_LISTS}").check()
    for _ in range(ROUNDS):
        for side, script in scripts.items():
            switch_to_script(node, script)
            measure_command(node, "sh", PLACE, "verify")  # the first one after an update loads the API
            wait_for_new_report(node, "dumps")  # until then, verify asks pvesm
            for action in ACTIONS:
                unit.append(measure_command(node, "pveversion").script)
                seconds[side, action].append(measure_command(node, "sh", PLACE, action).script)
    call = statistics.median(unit)
    print(f"In calls of pveversion, which takes {call:.2f} s. The aim for verify is 8.")
    for action in ACTIONS:
        now, then = (statistics.median(seconds[side, action]) / call for side in scripts)
        print(f"{action}: {now:.1f}, against {then:.1f} of {RELEASED_VERSIONS[LAST_RELEASE]}", flush=True)


if __name__ == "__main__":
    if sys.argv[1:] or not real.is_real():
        sys.exit(__doc__)
    with Lab(description(real.get_target(), 3) + TABLES) as lab:
        lab.form()
        # The script's own change of this option would wait for a confirmation.
        lab["pve1"].run("pvesh set /cluster/firewall/options --enable 1", timeout=120).check()
        compare_with_last_release(lab["pve1"], lab.text)
