"""Checks [[service]]. The node checks the rest: aliases, and the dependencies between its units."""

import shlex

from pvegen.describe.checks.context import CheckContext
from pvegen.messages.catalogue import load_catalogue
from pvegen.messages.diagnostic import VerbatimText
from pvegen.pve.units import (
    HA_UNITS,
    NEEDED_UNITS,
    NFTABLES_UNIT,
    OPTIONAL_UNITS,
    SHUTDOWN_UNITS,
    UNITS_BY_PURPOSE,
    matches_unit,
)
from pvegen.tables.units.model import Service


def check_services(context: CheckContext) -> None:
    """Report the entries that would break a node, or contradict another step of its script."""
    for number, service in enumerate(context.description.service):
        path = ("service", number, "name")
        if not context.is_valid(path, ("service", number, "state")):
            continue
        if error_name := _find_error(context, service):
            context.report(error_name, path, value=service.name, state=service.state, **_explain_refusal(service))


def _explain_refusal(service: Service) -> dict[str, VerbatimText]:
    """Return why the unit cannot be stopped, and the alternative. Either text can be empty."""
    purposes = UNITS_BY_PURPOSE | {"nftables": (NFTABLES_UNIT,), "pvegen": ("pvegen-*",), "other": ("*",)}
    purpose = next(purpose for purpose, units in purposes.items() if matches_unit(service.name, units))

    # The message PURPOSE is the reason, and PURPOSE_do the alternative.
    texts = {} if service.state == "running" else load_catalogue().get_message_section("needed_units")
    alternative = texts.get(f"{purpose}_do", "").format(unit=shlex.quote(service.name))
    return {"reason": VerbatimText(texts.get(purpose, "")), "alternative": VerbatimText(f" {alternative}".rstrip())}


def _find_error(context: CheckContext, service: Service) -> str:
    """Return the name of the entry's error, or "" if it has none."""
    is_stopped = service.state != "running"
    if is_stopped and service.name in HA_UNITS:
        return "ha_service_stopped"
    if is_stopped and matches_unit(service.name, NEEDED_UNITS):
        return "required_service_stopped"
    if is_stopped and service.name == NFTABLES_UNIT and _has_nftables_node(context, service):
        return "required_service_stopped"
    if matches_unit(service.name, _list_managed_units(context)):
        return "service_already_managed"
    if is_stopped:
        return ""
    if matches_unit(service.name, SHUTDOWN_UNITS):
        return "service_shuts_down_node"

    nodes = [node for node in context.view.nodes if not service.nodes or node.name in service.nodes]
    is_network_manager = context.target is not None and service.name in context.target.network["rivals"]
    if is_network_manager and any(node.managed_interfaces for node in nodes):
        return "second_network_manager"
    return ""


def _has_nftables_node(context: CheckContext, service: Service) -> bool:
    """Return whether the entry applies to a node that is described with the nftables firewall."""
    nodes = [node for node in context.description.node if not service.nodes or node.name in service.nodes]
    return any(node.firewall.nftables for node in nodes)


def _list_managed_units(context: CheckContext) -> list[str]:
    """Return the patterns of the units whose state the built-in steps decide."""
    units = ["pvegen-*"]
    if target := context.target:
        units += [*target.time["services"], target.ssh["unit"]]
        units += [*target.services[part] for part in ("before", "cluster", "boot", "after", "onboot")]
    return [unit for unit in units if unit not in OPTIONAL_UNITS]
