"""Mock of the two corosync-quorumtool outputs that pvecm shows."""

from pathlib import Path
from typing import Any

from .corosyncconf import parse
from .settings import complain, era, say

_HEADING = "Membership information\n----------------------"


def run(option: str, conf: Path, view: dict[str, Any] | None) -> int:
    """Prints the output of `corosync-quorumtool -siH` or `-l`.

    Returns 1 if corosync is not running. Otherwise -l returns 0, and -siH returns 0 with quorum and 2 without.
    """
    if view is None:
        complain("Cannot initialize CMAP service")
        return 1
    if option == "-l":
        _print_members(f"\n{_HEADING}", conf, view)
        return 0
    _print_status(view)
    _print_members(_HEADING, conf, view)
    return 0 if view["quorate"] else 2


def _print_status(view: dict[str, Any]) -> None:
    blocked = "" if view["quorate"] else " Activity blocked"
    say("Quorum information\n------------------")
    say(f"Quorum provider:  corosync_votequorum\nNodes:            {len(view['members'])}")
    say(f"Node ID:          {view['nodeid']:#010x}")
    say(f"Ring ID:          1.{view['version']}\nQuorate:          {'Yes' if view['quorate'] else 'No'}\n")
    say("Votequorum information\n----------------------")
    say(f"Expected votes:   {view['expected']}\nHighest expected: {view['expected']}")
    say(f"Total votes:      {view['votes']}")
    say(f"Quorum:           {view['quorum']}{blocked}\nFlags:            {'Quorate' if view['quorate'] else ''}\n")


def _print_members(heading: str, conf: Path, view: dict[str, Any]) -> None:
    say(f"{heading}\n    Nodeid      Votes Name")
    for node in parse(conf.read_text()).nodes.values():
        if node.nodeid in view["members"]:
            mine = " (local)" if node.nodeid == view["nodeid"] else ""
            say(f"{node.nodeid:>10} {node.votes:>10} {node.name if era() >= (5,) else node.addresses[0]}{mine}")
