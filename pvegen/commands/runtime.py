"""`pvegen runtime`: prints the shell library that all node scripts contain, so that it can be reviewed once.

That library is the runtime. It depends on the nodes' network manager, such as etcnet.
A chapter is an optional module of the library.
"""

import json
import os
import sys
from pathlib import Path
from typing import Any

import click

from pvegen import __version__
from pvegen.commands import options
from pvegen.commands.diagnostics import get_valid_description_or_exit
from pvegen.commands.targets import check_target_exists
from pvegen.compose import plan_node_scripts
from pvegen.describe.load import load_description
from pvegen.messages import catalogue, errors
from pvegen.script import NO_NETWORK
from pvegen.shell.call_graph import find_reachable_functions, split_functions
from pvegen.shell.chapters import Chapter
from pvegen.shell.layout import is_changing
from pvegen.shell.library import load_definitions
from pvegen.shell.pieces import join_pieces
from pvegen.shell.render import Renderer
from pvegen.shell.rendered_script import RenderedScript, list_shared_texts
from pvegen.shell.runtime import END, MANAGERS, Runtime
from pvegen.targets import Targets

# The default description, and the target to assume if that file does not exist.
_DESCRIPTION, _TARGET = "cluster.toml", "pve-9"


@click.command("runtime")
@click.argument("file", type=options.FILE, required=False)
@options.target
@click.option("--digest", is_flag=True, help="Print only the SHA-256 of the runtime.")
@click.option("--function", metavar="NAME", help="Print only this function and the functions that it calls.")
@click.option("--chapter", metavar="NAME,...", help="Print only these chapters, as `pvegen diff` names them.")
@click.option("--state-changing", is_flag=True, help="Print only the functions that change a node.")
@click.option("--no-network", is_flag=True, help="Print the runtime of scripts that manage no interface.")
@options.snippets
@options.targets
@options.make_format_option("text", "json")
def command(**given: Any) -> int:
    """Print the runtime, the code that all scripts share.

    There is one runtime for each network manager, and one without network code.
    FILE selects the runtime, and adds its scripts' self-check and chapters (optional shared modules).
    """
    selections = [f"--{option}" for option in ("function", "chapter") if given[option] is not None]
    if given["state_changing"]:
        selections.append("--state-changing")
    if selections and (given["digest"] or given["form"] == "json"):
        raise click.UsageError(f"{selections[0]} cannot be combined with --digest or --format json.")
    if len(selections) > 1:
        raise click.UsageError(f"{selections[0]} cannot be combined with {selections[1]}.")
    return print_shared_shell_library(**given)


def print_shared_shell_library(
    file: str | None,
    *,
    target: str | None,
    digest: bool,
    function: str | None,
    chapter: str | None,
    state_changing: bool,
    no_network: bool,
    snippets: Path | None,
    targets: str | None,
    form: str,
) -> int:
    """Prints the runtime, the shell library that every node script contains.

    - `file`: a cluster description. The start of its scripts and the optional modules that they use are printed first.
    - `digest`: print only the checksum.
    - `function`: print only this shell function and the functions that it calls.
    - `chapter`: print only these optional modules, separated by commas.
    - `state_changing`: print only the files with state-changing functions.

    Returns 1 if the description has errors, and 2 for an unknown target, function or chapter.
    """
    all_targets = Targets(targets)
    view = None
    if target is None and (file is not None or os.path.exists(_DESCRIPTION)):
        view = get_valid_description_or_exit(load_description(file or _DESCRIPTION, all_targets))
        target = view.description.cluster.target
    elif target is None:
        target = _TARGET
        print(catalogue.format_message("build", "runtime_of", target=target), file=sys.stderr)
    is_valid_target = check_target_exists(all_targets, target)
    if not is_valid_target:
        return errors.EXIT_USAGE

    system = all_targets.load(target)
    renderer = Renderer(snippets)
    scripts = plan_node_scripts(view, system) if view else []
    used_managers = {script.values["manager"] for script in scripts}
    manager = NO_NETWORK if no_network or used_managers == {NO_NETWORK} else system.network["manager"]
    if manager != NO_NETWORK and NO_NETWORK in used_managers:
        print(catalogue.format_message("build", "runtime_without_network"), file=sys.stderr)
    scripts = [script for script in scripts if script.values["manager"] == manager]

    if function is not None:
        return _print_function_with_callees(renderer.get_runtime(manager), function)
    if chapter is not None:
        return _print_chapters(renderer, manager, chapter.split(","))

    rendered = [renderer.render_script(script) for script in scripts]
    runtime, chapters = _select_shared_code(renderer, manager, rendered)
    if state_changing:
        print(_format_state_changing_code(runtime, chapters), end="")
        return 0

    text = _format_shared_code(runtime, chapters, rendered)
    if form == "json":
        data = {"format": 1, "pvegen": __version__, "manager": manager, "sha256": runtime.digest, "text": text}
        print(json.dumps(data, indent=2, ensure_ascii=False))
    elif digest:
        print(runtime.digest)
    else:
        print(text, end="")
    return 0


def _select_shared_code(
    renderer: Renderer, manager: str, scripts: list[RenderedScript]
) -> tuple[Runtime, list[Chapter]]:
    """Returns the runtime of these scripts, and the chapters that any of them has."""
    runtime = renderer.get_runtime(manager)
    needed = {chapter.name for script in scripts for chapter in script.chapters}
    return runtime, [chapter for chapter in runtime.chapters if chapter.name in needed]


def _format_shared_code(runtime: Runtime, chapters: list[Chapter], scripts: list[RenderedScript]) -> str:
    """Returns all shared code of these scripts, or only the runtime if there are none.

    It starts with each variant of the help and the self-check, because the help differs between nodes.
    """
    if not scripts:
        return runtime.text + END
    starts = dict.fromkeys(script.split_head()[1] for script in scripts)
    return "".join([*starts, *list_shared_texts(chapters, runtime)])


def _format_state_changing_code(runtime: Runtime, chapters: list[Chapter]) -> str:
    """Returns the state-changing files of the chapters, each chapter below a heading, and then those of the runtime."""
    texts = []
    for chapter in chapters:
        if chapter.state_changing_pieces:
            texts.append(f"# {'-' * 75}\n# From the chapter {chapter.name}: {chapter.purpose}\n\n")
            texts.append(join_pieces(chapter.state_changing_pieces))
    texts += [piece.text for piece in runtime.pieces if is_changing(piece.name)]
    return "".join(texts)


def _print_chapters(renderer: Renderer, manager: str, names: list[str]) -> int:
    """Prints chapters. The name runtime-MANAGER stands for the runtime of that network manager."""
    texts = {chapter.name: chapter.text for chapter in renderer.get_runtime(manager).chapters}
    for network_manager in MANAGERS:
        if f"runtime-{network_manager}" in names:
            texts[f"runtime-{network_manager}"] = renderer.get_runtime(network_manager).text

    if unknown := [name for name in names if name not in texts]:
        hint = catalogue.format_suggestion(unknown[0], sorted(texts))
        print(catalogue.format_message("build", "no_chapter", name=unknown[0], hint=hint), file=sys.stderr)
        return errors.EXIT_USAGE
    print("".join(texts[name] for name in names), end="")
    return 0


def _print_function_with_callees(runtime: Runtime, name: str) -> int:
    """Prints a shared shell function, then every function that it calls directly or indirectly."""
    texts = dict(split_functions("".join(chapter.text for chapter in runtime.chapters) + runtime.text))
    texts |= {shared: definition.text for shared, definition in load_definitions().items()}
    if name not in runtime.calls:
        hint = catalogue.format_suggestion(name, sorted(runtime.calls))
        print(catalogue.format_message("build", "no_function", name=name, hint=hint), file=sys.stderr)
        return errors.EXIT_USAGE

    called = find_reachable_functions(name, runtime.calls)
    print(texts[name].strip("\n"))
    for other, text in texts.items():
        if other in called and other != name:
            print("\n" + text.strip("\n"))
    return 0
