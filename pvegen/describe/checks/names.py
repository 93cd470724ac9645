"""Checks node names, machine identifiers, domains and the time zone."""

from functools import cache
lazy from importlib import resources

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.kinds import is_numeric_dns_label
from pvegen.document.source import Path
lazy from pvegen.support.spelling import find_closest_match

# Reserved names for the local machine or for groups of machines (hosts(5), RFC 6761).
_RESERVED_NAMES = frozenset({"localhost", "localdomain", "ip6-localhost", "ip6-loopback", "broadcasthost", "loghost"})

# Windows device names, which are reserved with any extension (Microsoft: "Naming Files, Paths, and Namespaces").
_WINDOWS_DEVICES = frozenset(
    {"con", "prn", "aux", "nul", *(f"{port}{digit}" for port in ("com", "lpt") for digit in range(10))}
)


def check_names_and_timezone(context: CheckContext) -> None:
    """Check that names and domains are usable, machines are distinct, and the time zone exists."""
    _check_node_names(context)
    _check_machine_identifiers(context)
    _check_domain(context)
    _check_search_domains(context)
    _check_extra_hosts(context)
    _check_timezone(context)


def _check_node_names(context: CheckContext) -> None:
    cluster: Path = ("cluster", "name")
    if context.description.cluster.name.lower() in _WINDOWS_DEVICES and context.is_valid(cluster):
        context.report("windows_device_name", cluster, value=context.description.cluster.name)
    first: dict[str, Path] = {}
    for node in context.view.nodes:
        path: Path = (*node.path, "name")
        if not context.is_valid(path):
            continue
        folded = node.name.lower()
        is_unique = context.check_unique(first, folded, path, "duplicate_node_name", value=node.name)
        if not is_unique:
            continue
        if folded in _RESERVED_NAMES:
            context.report("reserved_node_name", path, value=node.name)
        elif is_numeric_dns_label(folded):
            context.report("numeric_node_name", path, value=node.name)
        elif folded in _WINDOWS_DEVICES:
            context.report("windows_device_name", path, value=node.name)


def _check_machine_identifiers(context: CheckContext) -> None:
    """Check that no two nodes have the same MAC address or machine ID, as happens with cloned machines."""
    for key in ("mac", "machine_id"):
        first: dict[str, Path] = {}
        for node in context.view.nodes:
            path: Path = (*node.path, key)
            stated = getattr(node.node, key)
            if stated is not None and context.is_valid(path):
                context.check_unique(first, stated, path, "same_machine_for_two_nodes")


def _check_domain(context: CheckContext) -> None:
    cluster = context.description.cluster
    path: Path = ("cluster", "domain")
    if not context.is_valid(path):
        return
    labels = cluster.domain.lower().split(".")
    # Nothing needs to resolve the name of a standalone node.
    needs_dns = cluster.names == "dns" and len(context.view.nodes) > 1
    if is_numeric_dns_label(labels[-1]):
        context.report("domain_looks_like_address", path, value=cluster.domain)
    elif "localdomain" in labels and needs_dns and context.is_valid(("cluster", "names")):
        context.report("localdomain_with_dns", path, value=cluster.domain)
    elif labels[-1] in ("localdomain", "localhost"):
        context.report("placeholder_domain", path, value=cluster.domain)


def _check_search_domains(context: CheckContext) -> None:
    for number, domain in enumerate(context.description.network.search):
        path: Path = ("network", "search", number)
        if context.is_valid(path) and is_numeric_dns_label(domain.split(".")[-1]):
            context.report("domain_looks_like_address", path, value=domain)


def _check_timezone(context: CheckContext) -> None:
    path: Path = ("cluster", "timezone")
    zone = context.description.cluster.timezone
    if zone is None or not context.is_valid(path) or zone in list_timezones():
        return
    if suggestion := _suggest_timezone(zone):
        context.report("misspelled_time_zone", path, value=zone, nearest=suggestion)
    else:
        context.report("unknown_time_zone", path, value=zone)


def _suggest_timezone(zone: str) -> str | None:
    """Return the time zone that was probably meant, or None if the value does not name a place.

    Abbreviations and offsets get no suggestion, because a similar name can have another offset: Etc/GMT+3 is UTC-3.
    """
    places = sorted(name for name in list_timezones() if "/" in name and not name.startswith("Etc/"))
    city = zone.rpartition("/")[2].lower()
    same = [name for name in sorted(list_timezones()) if name.lower() == zone.lower()]
    same += [name for name in places if name.rpartition("/")[2].lower() == city]
    if same:
        return same[0]
    return find_closest_match(zone, places) if "/" in zone else None


@cache
def list_timezones() -> frozenset[str]:
    """Return all IANA time zone names, including old ones, from the pinned tzdata so that all workstations agree."""
    return frozenset(_read_tzdata_file("zones").split()) - {"Factory"}


def is_installer_timezone(zone: str) -> bool:
    """Return whether the Proxmox VE installer accepts a time zone (proxmox-auto-installer: verify_locale_settings)."""
    lines = _read_tzdata_file("zoneinfo/zone.tab").splitlines()
    rows = [line.split("\t") for line in lines if not line.startswith("#")]
    return zone == "UTC" or any(name == zone for _, _, name, *_ in rows)


def _read_tzdata_file(name: str) -> str:
    return resources.files("tzdata").joinpath(name).read_text("utf-8")


def _check_extra_hosts(context: CheckContext) -> None:
    """Check that `extra_hosts` repeats no node's name or address, and gives each name one address per IP version."""
    lines = context.description.network.extra_hosts
    if not lines or not context.is_valid(("network", "extra_hosts")):
        return
    taken = {word.lower() for node in context.view.nodes for word in (node.name, node.fqdn, node.host or "")}
    taken |= {"localhost", "localhost.localdomain"}
    first: dict[tuple[str, bool], Path] = {}
    for number, line in enumerate(lines):
        path: Path = ("network", "extra_hosts", number)
        address, *names = line.lower().split()
        if word := next((word for word in (address, *names) if word in taken), None):
            context.report("hosts_line_names_node", path, value=word)
        is_ipv6 = ":" in address
        for name in dict.fromkeys(names):
            context.check_unique(first, (name, is_ipv6), path, "host_name_in_two_hosts_lines", name=name)
