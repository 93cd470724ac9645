"""Generates START-HERE.txt: the commands to run on each node, in order, as plain text of 72 columns.

`manifest.order` has the node scripts, and `manifest.runbook` the build's other files: helper scripts and pages.
A Task is one command, typed at the `console` of a node. Its `other` is the second node that it concerns, such as the
member through which the node joins. The launcher is the command pvegen-bundle, which nodes have if the description
lists bundle signers.
"""

from __future__ import annotations

import textwrap
from collections.abc import Iterator, Sequence

from pvegen.bundle import format_bundle_message as _format
from pvegen.compose.auxiliary import DEAD_CLUSTER, QDEVICE_HOST
from pvegen.compose.installation import INSTALL
from pvegen.compose.update import UPDATE
from pvegen.output.manifest import Manifest, Script
from pvegen.runbook.bundle_commands import MOUNT, format_all_nodes_command, list_unpack_commands
from pvegen.runbook.task import Task

_WIDTH = 72
# The maximum width of a command whose explanation is on the same line.
_MAX_SHORT_COMMAND = 28


def can_form_from_one_console(manifest: Manifest) -> bool:
    """Returns whether all_nodes.sh joins the nodes. A join through the API asks at each node's own console."""
    return len(manifest.order) > 1 and manifest.join != "api"


def render_start_here(manifest: Manifest) -> str:
    """Returns the text of START-HERE.txt. Commands break only before an option, so long names may exceed the width."""
    alone = len(manifest.order) == 1
    lines = _format_opening(_format("start_title", cluster=manifest.cluster), _format("start_first_day"))
    if packages := list_packages_in_manifest(manifest):
        lines += [*_wrap_paragraph(_format("start_packages", names=", ".join(packages))), ""]
    lines += [_format("start_whole"), ""]
    lines += _format_step("start_whole_do", MOUNT, *list_unpack_commands(manifest.cluster))
    lines += _format_step("start_checksum") + _format_step("start_image")

    is_one_console = can_form_from_one_console(manifest)
    order_title = "start_one_console" if is_one_console else "start_order"
    lines += [_format("start_local" if alone else order_title), ""]
    if INSTALL in manifest.runbook:
        lines += _format_step("start_install", f"sh {INSTALL}")
    if is_one_console:
        form_cluster = format_all_nodes_command(manifest.cluster, has_launcher=False)
        lines += _format_step("start_one_console_do", form_cluster, node=manifest.order[0].removesuffix(".sh"))
        lines += _format_step("start_own_consoles")
    if not alone:
        lines += _format_step("start_order_do")
    if manifest.trust == "keys":
        lines += _format_step("start_keys")
    scripts, tasks = {script.file: script for script in manifest.scripts}, list_node_setup_commands(manifest)
    for number, file in enumerate(manifest.order, 1):
        lines += _format_node_instructions(manifest, scripts[file], number, tasks[scripts[file].node])

    if QDEVICE_HOST in manifest.runbook:
        address = (manifest.stated or {}).get("qdevice", {}).get("address", "")
        # pvecm refuses a QDevice for an odd number of nodes.
        force_option = " --force" if len(manifest.order) % 2 else ""
        lines += _format_step("start_device", f"sh {QDEVICE_HOST}", address=address)
        lines += _format_step("start_device_do", f"pvecm qdevice setup {address}{force_option}")
    lines += _format_finish(manifest, scripts[manifest.order[-1]].node)

    lines += _format_failures() + _format_running_cluster(manifest) + _format_maintenance(manifest)
    if pages := [name for name in sorted(manifest.runbook) if not name.endswith(".sh")]:
        lines += [*_wrap_paragraph(_format("start_runbook", files=", ".join(pages))), ""]
    return "\n".join(lines)


def list_packages_in_manifest(manifest: Manifest) -> list[str]:
    """Returns the packages that the description installs on any node."""
    description = manifest.stated or {}
    tables = [description, *description.get("node", ())]
    return sorted({name for table in tables for name in table.get("packages", {}).get("install", ())})


def _format_step(message: str, *commands: str, **values: str) -> list[str]:
    """Formats a message as an indented paragraph, with these commands below it."""
    lines = [*_wrap_paragraph(_format(message, **values), indent=3), ""]
    if commands:
        lines += [*(f"       {command}" for command in commands), ""]
    return lines


def _format_finish(manifest: Manifest, last_node: str) -> list[str]:
    """Formats the command that ends the setup, and what to do with its report."""
    cluster = manifest.cluster
    apply_all = format_all_nodes_command(cluster, has_launcher=manifest.has_signers)
    message = "start_finish_visits" if can_form_from_one_console(manifest) else "start_finish"
    lines = [_format("start_receipts"), "", *_format_step(message, apply_all, node=last_node)]
    return lines + _format_step("running_report", f"pvegen receipts {cluster}.report", cluster=cluster)


def _format_running_cluster(manifest: Manifest) -> list[str]:
    """Formats the section that changes all members from one console."""
    lines = [_format("running_title"), ""]
    lines += _format_step("running_mount")
    if manifest.has_signers:
        lines += _format_step("running_launcher", format_all_nodes_command(manifest.cluster, has_launcher=True))
        lines += _format_step("running_lost_key")
    lines += _format_step("running_unpack", format_all_nodes_command(manifest.cluster, has_launcher=False))
    return lines + _format_step("running_others") + _format_step("running_membership")


def _format_maintenance(manifest: Manifest) -> list[str]:
    """Formats the section about updates, power cuts and dead nodes, if the build has scripts for them."""
    lines = []
    if UPDATE in manifest.runbook:
        update = format_all_nodes_command(manifest.cluster, "update", has_launcher=manifest.has_signers)
        lines += _format_step("start_update_all", f"{update} --all") + _format_step("start_update_all_medium")
        lines += _format_step("start_stop", f"sh /root/{UPDATE} stop --all")
        lines += _format_step("start_start", f"sh /root/{UPDATE} start")
    if DEAD_CLUSTER in manifest.runbook:
        lines += _format_step("start_dead", f"sh {DEAD_CLUSTER}")
    return [_format("start_maintenance"), "", *lines] if lines else []


def render_change_start(manifest: Manifest) -> str:
    """Returns the text of START-HERE.txt for a bundle that carries the runbook of a change."""
    lines = _format_opening(_format("change_title", cluster=manifest.cluster), _format("change_what"))
    lines += [_format("change_follow"), "", *_format_step("change_read", "more CHANGE.md")]
    return "\n".join(lines + _format_failures() + _format_maintenance(manifest))


def _format_opening(title: str, purpose: str) -> list[str]:
    """Formats the title and the bundle's purpose."""
    return [title, "=" * len(title), "", *_wrap_paragraph(_format("start_what")), "", *_wrap_paragraph(purpose), ""]


def _format_failures() -> list[str]:
    """Formats the section about scripts that stop."""
    lines = [_format("start_stops"), ""]
    for name in ("start_refused", "start_part", "start_cut", "start_network"):
        lines += _format_step(name)
    return lines + _format_step("start_back", "sh NODE.sh rollback")


def _format_node_instructions(manifest: Manifest, script: Script, number: int, tasks: Sequence[Task]) -> list[str]:
    """Formats one node's section of START-HERE.txt: its role, and the commands that set it up.

    These include any commands to run on the cluster member through which the node joins.
    """
    role = _format("start_alone" if len(manifest.scripts) == 1 else "start_creates")
    if script.joins:
        role = _format("start_joins", member=script.joins)

    commands = []
    for task in tasks:
        command = task.command
        if task.console != script.node:
            command = _format("start_at", node=task.console, command=command)
        commands.append((command, task))

    # A long command gets its own line, with the explanation below it.
    width = max((len(command) for command, _ in commands if len(command) <= _MAX_SHORT_COMMAND), default=0)
    lines = [*_wrap_paragraph(f"[ ] {number}. {script.node}: {role}", indent=3), ""]
    for command, task in commands:
        explanation = _wrap_paragraph(_format(f"start_{task.kind}", other=task.other), indent=7 + width + 2)
        if len(command) <= width:
            explanation[0] = f"       {command:<{width}}  {explanation[0].lstrip()}"
        else:
            lines += _format_long_command(command)
        lines += explanation

    for task in tasks:
        for remark in _list_remarks(task):
            lines += ["", *_wrap_paragraph(remark, indent=7)]
    return [*lines, ""]


def _format_long_command(command: str) -> list[str]:
    """Indents a command. If it is too wide, its last option continues on a second line."""
    line = f"       {command}"
    head, separator, option = line.rpartition(" --")
    return [f"{head} \\", f"           --{option}"] if separator and len(line) > _WIDTH else [line]


def _list_remarks(task: Task) -> Iterator[str]:
    """Yields what the administrator must know or have ready for the prompts of a command.

    In `task.facts`, "by_api" means that the node joins through the API, and "admits" that the member must first allow
    its password login with the action `admit`. "offers_admit" means that this node's own script has that action.
    """
    if task.other and (task.facts.get("by_api") or task.facts.get("admits")):
        yield _format("start_password", other=task.other)
    if secrets := task.facts.get("secrets"):
        yield _format("start_secrets", names=", ".join(secrets))
    if task.facts.get("offers_admit"):
        yield _format("start_offers_admit")


def list_node_setup_commands(manifest: Manifest) -> dict[str, list[Task]]:
    """Returns the setup commands for each node of a build.

    They are the same as in the runbook. A build for a custom target gets generic commands.
    """
    from pvegen.compose import plan_node_scripts
    from pvegen.describe.derivation.views import derive_cluster_settings
    from pvegen.describe.parsing.converter import convert_to_description
    from pvegen.document.source import Source
    from pvegen.runbook.content import list_node_tasks
    from pvegen.targets import get_builtin_targets

    converted = convert_to_description(Source(name="", text=""), manifest.stated) if manifest.stated else None
    if (
        converted
        and not converted.diagnostics
        and converted.description.cluster.target in get_builtin_targets().list_names()
    ):
        view = derive_cluster_settings(converted.description)
        scripts = {
            script.node: script
            for script in plan_node_scripts(view, get_builtin_targets().load(view.description.cluster.target))
        }
        return {node: list_node_tasks(script, scripts) for node, script in scripts.items()}
    return {script.node: list(_list_default_setup_commands(manifest, script)) for script in manifest.scripts}


def _list_default_setup_commands(manifest: Manifest, script: Script) -> Iterator[Task]:
    """Yields generic setup commands for a node, for use when the cluster description is not available."""
    by_api = manifest.join == "api"
    admits = not by_api and manifest.trust == "password"
    yield Task("check", script.node, f"sh {script.file}")
    if script.joins and (by_api or admits):
        call = "fingerprint" if by_api else "admit"
        yield Task(call, script.joins, f"sh {script.joins}.sh {call}", script.node)
    yield Task("apply", script.node, f"sh {script.file} apply", script.joins, {"by_api": by_api, "admits": admits})
    if script.joins and admits:
        yield Task("close", script.joins, f"sh {script.joins}.sh close", script.node)
    yield Task("verify", script.node, f"sh {script.file} verify")


def _wrap_paragraph(text: str, *, indent: int = 0) -> list[str]:
    return textwrap.wrap(
        text,
        _WIDTH,
        initial_indent=" " * indent,
        subsequent_indent=" " * indent,
        break_long_words=False,
        break_on_hyphens=False,
    )
