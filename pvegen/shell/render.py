"""Renders node scripts: the templates (snippets) of each node's steps, followed by the shared shell library.

The shared code is the runtime, which every script has, and the chapters that the script calls (see `runtime`).
`site` is the user's folder of custom snippets. A site step is a [[step]] of the description.

A script has this layout:

1. The head, from the main template script.sh: the checksum in line 2, a title, the help, a self-check that ends with
   `set -u`, a summary of the steps, and the node's own part: its variables, and a function step_NAME for each step.
2. The index of the shared parts, and the chapters, which are optional modules.
3. The runtime. There is one for each network manager.

Two kinds of markers exist during rendering. `marked_text` and `marked_head` have the characters with which `quote`
encloses data. The option `marked` adds tags with template positions, which only tracing needs.
"""

import os
import re
from typing import Any, NamedTuple

from pvegen import __version__
from pvegen.describe.model.description import Limits
from pvegen.pve.units import NEEDED_UNITS
from pvegen.script import NO_NETWORK, Script, site_steps
from pvegen.shell import quote, site_code, usage
from pvegen.shell.call_comments import add_comments_to_first_function_calls
from pvegen.shell.call_graph import find_possible_calls
from pvegen.shell.chapters import Chapter
from pvegen.shell.digest import insert_script_digest
from pvegen.shell.index import format_index
from pvegen.shell.library import insert_library
from pvegen.shell.pieces import NO_DIGEST
from pvegen.shell.rendered_script import (
    RenderedScript,
    RenderedStep,
    find_shared_file_line_numbers,
    find_step_line_numbers,
    list_shared_texts,
)
from pvegen.shell.runtime import END, Runtime, RuntimeBuilder
from pvegen.shell.snippets import Messages, locate_snippet
from pvegen.shell.step_renderer import StepRenderer
from pvegen.shell.templates import Templates
from pvegen.tables import list_undo_steps
lazy from pvegen.shell.source_marks import SourceLine, parse_lines_with_source_positions

# The default timeouts, which the runtime defines itself.
_DEFAULT_LIMITS = {name: key.default for name, key in Limits.KEYS.items()}
# The end of script.sh. The shared code replaces the placeholder.
_SCRIPT_END = f"@runtime@\n{END}"
_DIGEST = re.compile(r"\b[0-9a-f]{64}$", re.MULTILINE)
# A comment or a quoted text, in which a function name is only a word.
_QUOTED = re.compile(r"""(?<!\S)#.*|'[^']*'|"[^"$]*\"""")
# The chapter functions that the runtime itself calls, by network manager.
_CALLED_BY_RUNTIME = {"etcnet": ["want_absent"]}


class NodeCode(NamedTuple):
    """A script's own text without its checksum, and its shared code. The network manager selects the runtime."""

    manager: str
    text: str
    chapters: list[Chapter]
    runtime: Runtime


class Renderer:
    """Renders scripts from one set of snippets, in one language."""

    def __init__(
        self, site: str | os.PathLike[str] | None = None, language: str = "en", *, marked: bool = False
    ) -> None:
        """Loads the script templates (snippets) and messages. Raises SnippetError.

        - `site`: a folder of custom snippets that override the built-in ones.
        - `marked`: tag each output line with its template position, for `render_with_source_positions`.
        """
        self._site = os.fspath(site) if site else None
        self.has_custom_snippets = self._site is not None
        self._language = language
        self.messages = Messages(self._site, language)
        self._templates = Templates(self._site, self.messages, marked=marked)
        self.steps = StepRenderer(self._templates, self.messages, self._site)
        self._runtimes = RuntimeBuilder(self.messages, self._render_shared_file)
        # The latest rendering for each node. `diff` needs an old script twice: whole, and as its own code.
        self._latest: dict[str, tuple[Script, str, list[RenderedStep]]] = {}

    def render_script(self, script: Script) -> RenderedScript:
        """Renders the script of one node. Raises SnippetError."""
        marked_text, rendered_steps = self._render_node_specific_code(script)
        marked_head = marked_text.removesuffix(_SCRIPT_END)
        code_without_data = quote.strip_data(marked_head)

        full_runtime = self.get_runtime(script.values["manager"])
        if self._site and script.values["manager"] == NO_NETWORK:
            self._reject_network_calls(rendered_steps, full_runtime)
        added_steps = [step for step in script.steps if step.snippet == site_steps.SNIPPET]

        chapters, runtime = self._select_shared_code(script, code_without_data)
        head = insert_script_digest(quote.remove_internal_markers(marked_head), list_shared_texts(chapters, runtime))

        pieces = [*chapter.pieces for chapter in chapters] + runtime.pieces
        origins = [(1, "script.sh"), *find_step_line_numbers(marked_head, rendered_steps)]
        lines_above_pieces = marked_head.count("\n") + format_index(chapters).count("\n")
        origins += find_shared_file_line_numbers(lines_above_pieces + 1, pieces)
        site_scripts = tuple(site_code.locate_site_scripts(head, added_steps))
        return RenderedScript(script.node, head, code_without_data, chapters, runtime, origins, site_scripts)

    def _select_shared_code(self, script: Script, node_code: str) -> tuple[list[Chapter], Runtime]:
        """Returns the chapters that a script needs, and its runtime."""
        manager = script.values["manager"]
        calling_code = "\n".join([node_code, *usage.list_handlers(script), *_CALLED_BY_RUNTIME.get(manager, [])])
        runtime = self.get_runtime(manager)
        return runtime.select_required_shell_modules(calling_code), runtime

    def _reject_network_calls(self, rendered_steps: list[RenderedStep], runtime: Runtime) -> None:
        """Raises SnippetError if a custom step calls a network function in a script built without network code."""
        network_functions = self.get_runtime("ifupdown2").functions - runtime.functions
        for step in rendered_steps:
            code = _QUOTED.sub("", quote.strip_data(step["text"]))
            defined = set(re.findall(r"^(\w+) ?\(\)", code, re.MULTILINE))
            missing = find_possible_calls(code) & (network_functions - defined)
            if missing:
                why = f"calls {min(missing)}, which only the scripts of nodes with described interfaces contain"
                raise self._templates.make_error(step["snippet"], line=0, why=why)

    def render_auxiliary_script(self, name: str, values: dict[str, Any]) -> str:
        """Renders a standalone helper script, such as update.sh. Raises SnippetError."""
        script = quote.remove_internal_markers(self._templates.render_snippet(name, quote.mark_as_data(values)))
        return insert_library(script, before=END) if name.endswith(".sh") else script

    def render_node_lines(self, script: Script) -> list[str]:
        """Renders the node-specific lines of a script, with zeros in place of the checksum. Raises SnippetError."""
        marked_text, _ = self._render_node_specific_code(script)
        head = quote.remove_internal_markers(marked_text.removesuffix(_SCRIPT_END))
        return head.split("\n")[:-1]

    def render_node_code(self, script: Script) -> NodeCode:
        """Renders the node-specific code of a script, and selects its shared code. Raises SnippetError."""
        marked_text, _ = self._render_node_specific_code(script)
        marked_head = marked_text.removesuffix(_SCRIPT_END)
        chapters, runtime = self._select_shared_code(script, quote.strip_data(marked_head))
        return NodeCode(script.values["manager"], quote.remove_internal_markers(marked_head), chapters, runtime)

    def get_runtime(self, manager: str) -> Runtime:
        """Returns the shared shell library (runtime) for nodes with this network manager, such as ifupdown2."""
        return self._runtimes.get_runtime(manager)

    def _render_shared_file(self, name: str, manager: str, digest: str = NO_DIGEST) -> str:
        """Renders one template file of the shared shell library or of an optional shell module."""
        values: dict[str, Any] = {"version": __version__, "digest": digest, "manager": manager}
        values["limits"] = _DEFAULT_LIMITS
        values["undo_steps"] = " ".join(list_undo_steps())
        values["needed_units"] = [
            quote.Sh(" | ".join(row)) for row in quote.wrap_words_into_rows(NEEDED_UNITS, width=88)
        ]
        return quote.remove_internal_markers(self._templates.render_shared_file(name, values))

    def _render_node_specific_code(self, script: Script) -> tuple[str, list[RenderedStep]]:
        """Renders the node-specific code of a script, and returns (text, rendered steps).

        The text still has the markers of `quote`, and a placeholder where the shared shell code will be inserted.
        """
        latest = self._latest.get(script.node)
        if latest and latest[0] is script:
            return latest[1:]

        values = quote.mark_as_data(script.values)
        rendered_steps = [self.steps.render(step, values) for step in script.steps]

        find_summary = self.get_runtime(script.values["manager"]).find_summary
        explained: set[str] = set()
        for step, rendered in zip(script.steps, rendered_steps, strict=True):
            if step.snippet != site_steps.SNIPPET:
                rendered["text"] = quote.Sh(
                    add_comments_to_first_function_calls(rendered["text"], find_summary, explained)
                )

        cluster_build = script.steps[0].values.get("cluster_build")
        values |= {
            "cluster_checksum": quote.Data(cluster_build[0] if cluster_build else ""),
            "version": quote.Data(__version__),
            "steps": rendered_steps,
            "step_names": " ".join(step.name for step in script.steps),
            "usage_text": self._render_usage(script),
            "digest": quote.Data(NO_DIGEST),
            "stated_limits": {
                name: limit for name, limit in values["limits"].items() if limit != _DEFAULT_LIMITS[name]
            },
        }
        text = self._templates.render_snippet("script.sh", values)
        self._latest[script.node] = script, text, rendered_steps
        return text, rendered_steps

    def render_with_source_positions(self, script: Script, snippet: str = "script.sh") -> list[SourceLine]:
        """Renders a script's node-specific part or one shared file, and returns each line with its source position.

        Raises SnippetError.
        """
        marking_renderer = Renderer(self._site, self._language, marked=True)
        if snippet == "script.sh":
            text, _ = marking_renderer._render_node_specific_code(script)
        else:
            rendered = self.render_script(script)
            runtime = rendered.runtime
            pieces = [*runtime.pieces, *(piece for chapter in rendered.chapters for piece in chapter.pieces)]
            digest_match = _DIGEST.search(next(piece.text for piece in pieces if piece.name == snippet))
            digest = digest_match[0] if digest_match else NO_DIGEST
            text = marking_renderer._render_shared_file(snippet, script.values["manager"], digest)
        lines = parse_lines_with_source_positions(quote.remove_internal_markers(text))
        return [line._replace(snippet=locate_snippet(self._site, line.snippet)) for line in lines]

    def _render_usage(self, script: Script) -> str:
        """Returns a script's usage text, which lists its actions and options."""
        lines: list[str] = [
            self.messages.format_plain_message("usage.short", node=script.node, script=f"{script.node}.sh")
        ]
        lines += [f"  {call:<12} {text}" for call, text in self.list_actions(script)]
        lines += [f"  {text}" for text in self.list_options(script)]
        lines.append(self.messages.format_plain_message("usage.rollback_scope"))
        return "\n".join(lines) + "\n"

    def list_actions(self, script: Script) -> list[tuple[str, str]]:
        """Returns (name, help text) for each action that a script supports."""
        return [
            (action, self.messages.format_plain_message(f"usage.{action}", minutes=script.values["open_minutes"]))
            for action in usage.list_actions(script)
        ]

    def list_options(self, script: Script) -> list[str]:
        """Returns the usage line of each option that a script supports."""
        return [self.messages.format_plain_message(f"usage.option_{option}") for option in usage.list_options(script)]
