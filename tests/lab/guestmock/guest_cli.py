"""The commands qm and pct (PVE::CLI::qm, PVE::CLI::pct), and the start of guests at boot."""

import time
from contextlib import suppress

from . import ha_cli, ha_config, migration, references
from .cluster import HERE, Failure, is_at_least, is_quorate, parse_options, require_quorum
from .guest import Guest, broadcast_states, list_guests


def list_migrate_flags(kind: str) -> set[str]:
    if kind == "ct":
        return {"online", "restart"}
    return {"online", "force", "with-local-disks", *(["with-conntrack-state"] if is_at_least(9) else [])}


def migrate(guest: Guest, words: list[str]) -> None:
    (target,), options = parse_options(words, {"bwlimit", "timeout"}, list_migrate_flags(guest.kind))
    migration.check_request(guest, target, options)
    if ha_config.is_managed(guest.sid):
        print(f"Requesting HA migration for {guest.label} to node {target}")
        ha_cli.request_motion("migrate", guest.sid, target)
    else:
        migration.migrate(guest, target, options)


def start(guest: Guest, _: list[str]) -> None:
    """PVE::API2::Qemu, vm_start. An HA guest is started wherever it is, so its configuration is not read."""
    require_quorum()
    if guest.kind == "ct" and guest.is_running():
        raise Failure(f"{guest.label} already running")
    if ha_config.is_managed(guest.sid):
        print(f"Requesting HA start for {guest.label}")
        ha_cli.set_resource([guest.sid, "--state", "started"])
    else:
        guest.start()


def shut_down(guest: Guest, words: list[str]) -> None:
    """PVE::API2::Qemu, vm_shutdown. Only pct refuses a guest that is stopped."""
    _, options = parse_options(words, {"timeout"}, {"forceStop", "skiplock"})
    if guest.kind == "ct" and not guest.is_running():
        raise Failure(f"{guest.label} not running")
    if guest.read_state() == "paused" and "forceStop" not in options:
        raise Failure("VM is paused - cannot shutdown", 29)
    if ha_config.is_managed(guest.sid):
        _request_ha_stop(guest, options.get("timeout", "60"))
        return
    guest.require_unlocked()
    if guest.is_running() and guest.has_marker("deaf") and "forceStop" not in options:
        raise Failure("VM quit/powerdown failed - got timeout")
    guest.set_state("stopped")


def stop(guest: Guest, words: list[str]) -> None:
    if ha_config.is_managed(guest.sid):
        _request_ha_stop(guest, "0")
        return
    if "--skiplock" not in words:
        guest.require_unlocked()
    guest.set_state("stopped")


def _request_ha_stop(guest: Guest, timeout: str) -> None:
    print(f"Requesting HA stop for {guest.label}")
    ha_cli.request_stop(guest.sid, timeout)


def set_run_state(guest: Guest, state: str) -> None:
    guest.require_unlocked()
    if not guest.is_running():
        raise Failure(f"{guest.label} not running")
    guest.set_state(state)


def print_status(guest: Guest, words: list[str]) -> None:
    guest.read_config()
    if "--verbose" in words and guest.is_running():
        print("pid:", guest.read_pid())
    print("status:", guest.read_state())


def print_config(guest: Guest, _: list[str]) -> None:
    for key, value in sorted(guest.read_config().items()):
        print(f"{key}: {value}")


def print_list(kind: str) -> None:
    """Print the local guests, and nothing if there are none. A paused VM is listed as running."""
    guests = [guest for guest in list_guests() if (guest.kind, guest.node) == (kind, HERE)]
    rows = [
        ("VMID", "NAME", "STATUS", "MEM(MB)", "BOOTDISK(GB)", "PID")
        if kind == "vm"
        else ("VMID", "Status", "Lock", "Name")
    ]
    for guest in guests:
        state = "running" if guest.is_running() else "stopped"
        if kind == "vm":
            rows.append(
                (
                    guest.vmid,
                    guest.read_name(),
                    state,
                    str(guest.read_memory()),
                    "0.00",
                    "77" if guest.is_running() else "0",
                )
            )
        else:
            rows.append((guest.vmid, state, guest.read_config().get("lock", ""), guest.read_name()))
    layout = "{:>10} {:<20} {:<10} {:<10} {:>12} {:<10}" if kind == "vm" else "{:<10} {:<10} {:<12} {:<20}"
    for row in rows if guests else []:
        print(layout.format(*row))


def print_migrate_help(kind: str, verbose: bool) -> None:
    print(f"USAGE: {'qm' if kind == 'vm' else 'pct'} migrate <vmid> <target> [OPTIONS]")
    for flag in sorted(list_migrate_flags(kind)) if verbose else []:
        print(f"\n  --{flag} <boolean>")


COMMANDS = {
    "migrate": migrate,
    "destroy": references.destroy,
    "start": start,
    "shutdown": shut_down,
    "stop": stop,
    "status": print_status,
    "config": print_config,
    "suspend": lambda guest, _: set_run_state(guest, "paused"),
    "resume": lambda guest, _: set_run_state(guest, "running"),
    "unlock": lambda guest, _: guest.set_lock(""),
}


def main(kind: str, words: list[str]) -> None:
    match words:
        case ["list", *_]:
            print_list(kind)
        case ["help", "migrate", *options]:
            print_migrate_help(kind, options not in (["--verbose", "0"], ["--verbose=0"]))
        case ["mtunnel", incoming, vmid, state]:
            migration.receive(Guest(incoming, vmid), state)
        case [command, vmid, *rest] if command in COMMANDS:
            COMMANDS[command](Guest(kind, vmid), rest)
        case _:
            raise Failure(f"ERROR: unknown command '{' '.join(words)}'")


def start_at_boot() -> None:
    """Start the guests with onboot that HA does not manage, once there is quorum (PVE::API2::Nodes, startall).

    The real service waits indefinitely. The mock gives up after 60 s, so that the lab sees the boot end.
    """
    deadline = time.monotonic() + 60
    while not is_quorate():
        if time.monotonic() > deadline:
            return
        time.sleep(0.2)
    broadcast_states()
    for guest in list_guests():
        if guest.node == HERE and guest.read_config().get("onboot") == "1" and not ha_config.is_managed(guest.sid):
            with suppress(Failure):
                guest.start()
