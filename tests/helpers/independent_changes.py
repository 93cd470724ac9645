"""A description with `commit_scripts = false`, and five changes that colleagues could make to it at the same time."""

from __future__ import annotations

from helpers import workstation
from helpers.repository_support import Repository

CLUSTER = (
    workstation.describe_small_cluster("office", "pve-9").replace(
        "[cluster]\n", '[cluster]\ncommit_scripts = false\ntimezone = "Europe/Berlin"\n'
    )
    + """
[[storage]]
id = "nas"
type = "nfs"
server = "10.0.0.5"
export = "/backup"
content = ["backup"]

[[user]]
name = "anna@pve"
# More users

[[backup]]
id = "nightly"
storage = "nas"
time = "02:00"
keep_last = 7

[firewall]
management = ["10.0.0.0/24"]

[[group]]
name = "admins"
# More tables
"""
)
CHANGES = {
    "zone": ("Europe/Berlin", "Europe/Lisbon"),
    "user": ("# More users", '\n[[user]]\nname = "ben@pve"'),
    "sysctl": ("# More tables", '\n[sysctl]\n"vm.swappiness" = 10'),
    "hour": ('"02:00"', '"03:00"'),
    "management": ('["10.0.0.0/24"]', '["10.0.0.0/24", "10.9.0.0/24"]'),
}
"""The old and the new text of each change."""


def commit_on_branch(repository: Repository, branch: str, old: str, new: str) -> None:
    """Creates a branch from main, on which it edits the description, builds and commits."""
    repository.run(f"git switch -q -c {branch} main")
    description = repository.place / "cluster.toml"
    assert old in description.read_text()
    description.write_text(description.read_text().replace(old, new))
    repository.pvegen("build", "--no-lint")
    repository.commit()
