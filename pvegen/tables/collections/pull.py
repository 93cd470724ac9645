"""How `pvegen pull` treats the objects of `pvegen/pve/collections.toml`.

Pull copies changes that were made in the cluster into the description. `PullRules` documents the attributes.
"""

from typing import Any, ClassVar

from pvegen.describe.derivation.views import View
from pvegen.probe.facts import Facts
from pvegen.probe.sections import parse_config_sections
from pvegen.pve.collections import load_cluster_object_kinds
from pvegen.tables.collections.probe import group_lines_by_file, import_section_config_objects
from pvegen.tables.pull_rules import PullRules, Reading, Values
from pvegen.targets import Target

# Proxmox VE sets these states of an HA resource when its guest starts or stops, so they are no drift.
_GUEST_STATES = ("started", "enabled", "stopped")


class CollectionRules(PullRules):
    """The rules for HA, replication, notifications, metric servers, mappings, SDN and ACME plugins."""

    TABLES = tuple(load_cluster_object_kinds())
    # A migration reverses a replication job.
    IGNORED = ("replication.target",)
    # None: no value can stand for a missing `state`. A described "started" would start a guest that was left stopped.
    DEFAULTS: ClassVar[Values] = {"ha.resource.state": None}

    def read(self, facts: Facts, view: View, target: Target, reading: Reading) -> None:
        """Add the objects in a node's configuration files to `reading`, with names such as "sdn/zones.cfg/lan"."""
        import_section_config_objects(facts.lines["object"], reading.data)

        lines_by_file = group_lines_by_file(facts.lines["object"])
        removed = set()
        for kind in load_cluster_object_kinds().values():
            lines = lines_by_file.get(kind.file, [])
            reading.built_in |= {f"{kind.file}/{name}" for name in kind.built_in}
            for section in parse_config_sections(kind.file, lines):
                # A deleted replication job stays in its file until its next run (PVE::API2::ReplicationConfig).
                if "remove_job" in dict(section.options):
                    removed.add(section.id)
                else:
                    reading.add_existing(f"{kind.file}/{section.id}", section.options)
        reading.data["replication"] = [job for job in reading.data.get("replication", ()) if job["id"] not in removed]

    def normalize(self, key: str, value: Any) -> Any:
        """Return a value in the form in which it is compared. None makes it equal to a missing key."""
        if key == "state" and value in _GUEST_STATES:
            return None
        if key in ("map", "dhcp-range", "route"):
            return frozenset(value.split(","))
        # Proxmox VE omits the priority 0 of a node.
        return value.removesuffix(":0") if key == "nodes" else value
