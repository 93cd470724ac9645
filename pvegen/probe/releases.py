"""Compares the releases of imported nodes with those on which pvegen's scripts have run."""

from collections.abc import Sequence

from pvegen.probe import import_message
from pvegen.probe.facts import Facts
from pvegen.pve.versions import Version, parse_version
from pvegen.targets import Targets


def describe_untested_releases(nodes: Sequence[Facts], targets: Targets) -> list[str]:
    """Return a sentence for each minor release of these nodes that is newer than every tested one."""
    tested = max((targets.load(name).pve["tested"] for name in targets.list_names()), key=parse_version)
    names_by_release: dict[Version, list[str]] = {}
    for facts in nodes:
        release = parse_version(facts.one["pve"])[:2]
        if tested and release > parse_version(tested):
            names_by_release.setdefault(release, []).append(facts.node)
    return [
        import_message("untested_release", nodes=", ".join(names), release=".".join(map(str, release)), tested=tested)
        for release, names in sorted(names_by_release.items())
    ]
