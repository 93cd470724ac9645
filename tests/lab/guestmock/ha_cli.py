"""The command ha-manager (PVE::CLI::ha_manager). It only edits the configuration or queues a command."""

import time

from . import ha_config, ha_rules, ha_status, references
from .cluster import Failure, is_at_least, lock_domain, parse_options, read_sections, require_node, write_sections
from .guest import list_guests

RESOURCE_OPTIONS = {"state", "group", "comment", "max_restart", "max_relocate"}


def parse_sid(text: str) -> str:
    """Return the service ID for a service ID or a VMID (PVE::HA::Config::parse_sid)."""
    if not text.isdigit():
        return text
    for guest in list_guests():
        if guest.vmid == text:
            return guest.sid
    raise Failure(f"unable to detect SID from VMID - VM/CT {text} does not exist")


def _refuse_error_state(sid: str) -> None:
    """PVE::API2::HA::Resources::check_service_state."""
    if ha_config.read_manager_status().get("service_status", {}).get(sid, {}).get("state") == "error":
        raise Failure(f"service '{sid}' in error state, must be disabled and fixed first")


def _require_managed(sid: str) -> None:
    if not ha_config.is_managed(sid):
        raise Failure(f"resource '{sid}' is not HA managed")
    _refuse_error_state(sid)


def request_motion(task: str, sid: str, node: str) -> None:
    """Queue a migration or relocation. A blocked one is queued too, and the master drops it."""
    _require_managed(sid)
    ha_config.queue_command(f"{task} {sid} {node}")
    dependents, blockers = ha_rules.describe_motion(sid)
    if node in blockers:
        lines = [
            f"- resource '{one['sid']}' on target node '{node}' in negative affinity with resource '{sid}'"
            for one in blockers[node]
        ]
        raise Failure("\n".join([f"cannot {task} resource '{sid}' to node '{node}':", "", *lines]))
    for other in dependents:
        print(f"also {task} resource '{other}' in positive affinity with resource '{sid}' to target node '{node}'")


def request_maintenance(verb: str, node: str) -> None:
    """Queue the request. From pve-ha-manager 5.2.7 on, node-maintenance-set rejects one that a disarmed HA would drop."""
    require_node(node)
    status = ha_config.read_manager_status()
    is_requested = status.get("node_request", {}).get(node, {}).get("maintenance")
    if verb == "enable" and "disarm" in status and not is_requested and is_at_least(9, 3):
        raise Failure(f"cannot enable maintenance mode for node '{node}' - HA stack is disarmed")
    ha_config.queue_command(f"{verb}-node-maintenance {node}")


def request_stop(sid: str, timeout: str) -> None:
    _require_managed(sid)
    ha_config.queue_command(f"stop {sid} {timeout}")


def _add_section(file: str, kind: str, name: str, values: dict[str, str]) -> None:
    with lock_domain("ha"):
        sections = read_sections(file)
        if name in [key for _, key, _ in sections]:
            raise Failure(f"ID '{name}' already defined")
        write_sections(file, [*sections, (kind, name, values)])


def _remove_section(file: str, name: str) -> None:
    with lock_domain("ha"):
        write_sections(file, [section for section in read_sections(file) if section[1] != name])


def _parse_resource(words: list[str]) -> tuple[str, dict[str, str]]:
    (sid,), options = parse_options(words, RESOURCE_OPTIONS | ({"failback"} if is_at_least(9) else set()), set())
    return parse_sid(sid), options


def add_resource(words: list[str]) -> None:
    sid, options = _parse_resource(words)
    if sid not in [guest.sid for guest in list_guests()]:
        raise Failure(f"resource '{sid}' does not exist in cluster")
    _add_section(ha_config.RESOURCES, *sid.split(":"), options)


def set_resource(words: list[str]) -> None:
    sid, options = _parse_resource(words)
    if sid not in ha_config.read_resources():
        raise Failure(f"update resource failed: no such resource '{sid}'")
    if options.get("state") != "disabled":
        _refuse_error_state(sid)
    ha_config.update_resource(sid, options)


def remove_resource(sid: str) -> None:
    if sid not in ha_config.read_resources():
        raise Failure(f"cannot delete service '{sid}', not HA managed!")
    _remove_section(ha_config.RESOURCES, sid.partition(":")[2])
    if is_at_least(9):
        references.remove_from_rules(sid)


def print_help() -> None:
    commands = ["add <sid> [OPTIONS]", "crm-command migrate <sid> <node>", "crm-command relocate <sid> <node>"]
    if ha_status.has_disarm():
        commands += ["crm-command arm-ha", "crm-command disarm-ha <resource-mode>"]
    if is_at_least(7, 4):
        commands += [f"crm-command node-maintenance {verb} <node>" for verb in ("disable", "enable")]
    if is_at_least(9):
        commands += ["rules add <type> <rule> --resources <string> [OPTIONS]", "rules remove <rule>"]
    print("".join(f"USAGE: ha-manager {command}\n\n" for command in sorted(commands)), flush=True)
    # The real text exceeds Perl's buffer of 8 KiB. The rest is written at exit, when `grep -q` may be gone.
    time.sleep(0.1)
    print("USAGE: ha-manager status  [OPTIONS]")


def main(words: list[str]) -> None:
    match words:
        case ["help"] | ["help", "crm-command"]:
            print_help()
        case ["status"]:
            for entry in ha_status.list_entries():
                print(entry["type"], entry["status"])
        case ["add", *rest]:
            add_resource(rest)
        case ["set", *rest]:
            set_resource(rest)
        case ["remove", sid]:
            remove_resource(parse_sid(sid))
        case ["migrate" | "relocate" as task, sid, node] | ["crm-command", "migrate" | "relocate" as task, sid, node]:
            request_motion(task, parse_sid(sid), node)
        case ["crm-command", "stop", sid, timeout]:
            request_stop(parse_sid(sid), timeout)
        case ["crm-command", "node-maintenance", "enable" | "disable" as verb, node] if is_at_least(7, 4):
            request_maintenance(verb, node)
        case ["crm-command", "disarm-ha", "freeze" | "ignore" as mode] if ha_status.has_disarm():
            ha_config.queue_command(f"disarm-ha {mode}")
        case ["crm-command", "arm-ha"] if ha_status.has_disarm():
            ha_config.queue_command("arm-ha")
        case ["rules", "add", kind, name, *rest] if is_at_least(9):
            _, options = parse_options(rest, {"resources", "nodes", "affinity", "comment"}, {"strict", "disable"})
            _add_section(ha_config.RULES, kind, name, options)
        case ["rules", "remove", name] if is_at_least(9):
            _remove_section(ha_config.RULES, name)
        case ["groupadd", name, *rest] if not is_at_least(9):
            _, options = parse_options(rest, {"nodes", "comment"}, {"restricted", "nofailback"})
            _add_section(ha_config.GROUPS, "group", name, options)
        case ["groupremove", name] if not is_at_least(9):
            _remove_section(ha_config.GROUPS, name)
        case _:
            raise Failure(f"ERROR: unknown command 'ha-manager {' '.join(words)}'")
