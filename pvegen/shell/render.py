"""Renders node scripts: the templates (snippets) of each node's steps, followed by the shared shell library.

Snippets are Jinja templates. Every value that they print is quoted automatically (see `quote`).

The shared code is the runtime, which every script has, and the chapters that the script calls (see `runtime`).
`site` is the user's folder of custom snippets. A site step is a [[step]] of the description.

A script has this layout:

1. The head, from the main template script.sh: the checksum in line 2, a title, the help, a self-check that ends with
   `set -u`, and the node's own part, which has its variables and one function step_NAME for each step.
2. The chapters, which are optional modules.
3. The runtime. Its variant depends on the network manager, and on whether the script needs the host code: the functions
   that undo operating system settings such as [[file]].
4. The line `main "$@"` (END).

Two kinds of markers exist during rendering. `marked_text` and `marked_head` have the characters with which `quote`
encloses data. The option `marked` adds tags with template positions, which only tracing needs.
"""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, Any, NamedTuple, TypedDict

import jinja2

from pvegen import __version__
from pvegen.describe.model.description import Limits
from pvegen.pve import removal_rules
from pvegen.pve.defaults import format_defaults
from pvegen.pve.deleted_keys import list_resettable_options
from pvegen.pve.harmless import format_harmless_options, load_declaration
from pvegen.pve.options import list_options_that_keep_volumes
from pvegen.pve.units import NEEDED_UNITS
from pvegen.script import NO_NETWORK, Script, Step, site_steps
from pvegen.shell import awk, layout, programs, quote, site_code, steps, usage
from pvegen.shell.call_comments import add_comments_to_first_function_calls
from pvegen.shell.call_graph import find_possible_calls
from pvegen.shell.chapters import Chapter
from pvegen.shell.library import insert_library
from pvegen.shell.pieces import NO_DIGEST, Piece
from pvegen.shell.runtime import END, Runtime, RuntimeBuilder, Variant
from pvegen.shell.snippets import Messages, SnippetError, SnippetLoader, locate_snippet, make_snippet_error
from pvegen.support.bytecode import TemplateCache
from pvegen.tables import list_undo_steps

if TYPE_CHECKING:
    from pvegen.shell.source_marks import SourceLine

# The Jinja syntax of snippets. The default comment marker {# would clash with the shell's ${#name}.
SYNTAX: dict[str, Any] = {
    "trim_blocks": True,
    "lstrip_blocks": True,
    "keep_trailing_newline": True,
    "comment_start_string": "{!#",
    "comment_end_string": "#!}",
}

# The default timeouts, which the runtime defines itself.
_DEFAULT_LIMITS = {name: key.default for name, key in Limits.KEYS.items()}
# The end of script.sh. The shared code replaces the placeholder.
_SCRIPT_END = f"@runtime@\n{END}"
# The help lists its commands indented. It is followed by the self-check.
_FIRST_HELP_LINE, _SELF_CHECK_END = "\n#   ", "\nset -u\n\n"
_DIGEST = re.compile(r"\b[0-9a-f]{64}$", re.MULTILINE)
# The definition of a step function.
_STEP = re.compile(r"^step_(\w+)\s*\(\)", re.MULTILINE)
# A comment or a quoted text, in which a function name is only a word.
_QUOTED = re.compile(r"""(?<!\S)#.*|'[^']*'|"[^"$]*\"""")
# The chapter functions that the runtime itself calls, by network manager.
_CALLED_BY_RUNTIME = {"etcnet": ["want_absent"]}


class _RenderedStep(TypedDict):
    """A step as snippets/script.sh reads it. `text` is its shell function, and `title_word` its quoted title.

    - `of_cluster`: whether one node applies the step for the whole cluster.
    - `is_batched`: whether the step may run its Proxmox VE commands through helper processes.
    - `undoes_files`, `undoes_units`: whether a rollback on a cluster member reverts its files, and its systemd units.
    - `why`: its purpose, which becomes the comment above its function.
    """

    name: str
    of_cluster: bool
    is_batched: bool
    undoes_files: bool
    undoes_units: bool
    function: str
    snippet: str
    text: quote.Sh
    title: quote.Data
    title_word: quote.Sh
    why: quote.Data


class RenderedScript(NamedTuple):
    """A rendered node script.

    - `head`: everything above the shared code: the title, the help, the self-check and the node's own part.
    - `own`: the same code without its quoted data.
    - `chapters`: the optional shell modules that follow it.
    - `runtime`: the shell library that all scripts share.
    - `origins`: (first line, template file) pairs, in ascending order.
    - `site_scripts`: where the code of each [[step]] is.
    """

    node: str
    head: str
    own: str
    chapters: list[Chapter]
    runtime: Runtime
    origins: list[tuple[int, str]]
    site_scripts: tuple[site_code.SiteScript, ...] = ()

    @property
    def text(self) -> str:
        """The complete text of the script."""
        return "".join([self.head, *_list_shared_texts(self.chapters, self.runtime)])

    def split_head(self) -> tuple[str, str, str]:
        """Splits `head` into the title with the checksum, the help with the self-check, and the node's own part."""
        start = self.head.index(_FIRST_HELP_LINE) + 1
        end = self.head.index(_SELF_CHECK_END) + len(_SELF_CHECK_END)
        return self.head[:start], self.head[start:end], self.head[end:]

    def find_snippet_for_line(self, line: int) -> str:
        """Returns the name of the snippet that produced a line of the script."""
        origin = "script.sh"
        for first_line, snippet in self.origins:
            if first_line > line:
                break
            origin = snippet
        return origin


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
        self._language = language
        self.messages = Messages(self._site, language)
        self._environment = self._make_environment(_quote_template_value, self._site, marked=marked)
        self._config_environment = self._make_environment(_validate_config_value, self._site)
        self._shared_environment = self._make_environment(_quote_template_value, site=None, marked=marked)
        self._runtimes = RuntimeBuilder(self.messages, self._render_shared_file)

    def _make_snippet_error(self, name: str, line: int, why: str) -> SnippetError:
        """Returns the error for a broken snippet: a user error for a custom one, otherwise an internal error."""
        of_site = self._site is not None and os.path.exists(os.path.join(self._site, name))
        return make_snippet_error(self._site if of_site else None, locate_snippet(self._site, name), line, why)

    def _make_environment(self, finalize: Any, site: str | None, *, marked: bool = False) -> jinja2.Environment:
        environment = jinja2.Environment(
            loader=SnippetLoader(site),
            bytecode_cache=None if marked else TemplateCache(),
            extensions=["pvegen.shell.source_marks.SourceMarks"] if marked else [],
            auto_reload=False,
            autoescape=False,
            # Quoting must not be evaluated at compile time, because cached templates outlive changes to `quote`.
            optimized=False,
            undefined=jinja2.StrictUndefined,
            finalize=finalize,
            **SYNTAX,
        )
        environment.globals |= {
            "m": self.messages.format_shell_quoted_message,
            "check": self.messages.format_check_arguments,
            "fault": self.messages.format_failure_arguments,
            "t": self.messages.format_plain_message,
            "v": quote.mark_for_variable_expansion,
            "awk": awk.quote_awk_program,
            "print_program": programs.format_print_command,
            "safe_storage_options": " ".join(list_options_that_keep_volumes()),
            "harmless_options": "\n".join(format_harmless_options(load_declaration()["files"])),
            "format_removal_rules": removal_rules.format_all_rules,
            "format_removal_sources": removal_rules.format_all_sources,
            "option_defaults": "\n".join(format_defaults()),
            "resettable_options": list_resettable_options(),
        }
        environment.filters |= {
            "string": quote.quote_string,
            "lines": quote.quote_lines,
            "heredoc": quote.format_heredoc,
            "comment": quote.format_comment,
            "sh": quote.mark_as_shell_code,
            "rows": quote.wrap_words_into_rows,
            "function_body": site_code.format_function_body,
        }
        return environment

    def render_script(self, script: Script) -> RenderedScript:
        """Renders the script of one node. Raises SnippetError."""
        marked_text, rendered_steps = self._render_node_specific_code(script)
        marked_head = marked_text.removesuffix(_SCRIPT_END)
        code_without_data = quote.strip_data(marked_head)

        full_runtime = self.get_runtime(script.values["manager"])
        if self._site and script.values["manager"] == NO_NETWORK:
            self._reject_network_calls(rendered_steps, full_runtime)
        added_steps = [step for step in script.steps if step.snippet == site_steps.SNIPPET]
        for step in added_steps:
            site_code.reject_unknown_functions(step.values["script"], step.values["code"], full_runtime.functions)

        chapters, runtime = self._select_shared_code(script, code_without_data)
        head = insert_script_digest(quote.remove_internal_markers(marked_head), _list_shared_texts(chapters, runtime))

        pieces = [piece for chapter in chapters for piece in chapter.pieces] + runtime.pieces
        origins = [(1, "script.sh"), *_find_step_line_numbers(marked_head, rendered_steps)]
        origins += _find_shared_file_line_numbers(marked_head.count("\n") + 1, pieces)
        site_scripts = tuple(site_code.locate_site_scripts(head, added_steps))
        return RenderedScript(script.node, head, code_without_data, chapters, runtime, origins, site_scripts)

    def _select_shared_code(self, script: Script, node_code: str) -> tuple[list[Chapter], Runtime]:
        """Returns the chapters that a script needs, and the smallest runtime that serves it."""
        manager = script.values["manager"]
        calling_code = "\n".join([node_code, *usage.list_handlers(script), *_CALLED_BY_RUNTIME.get(manager, [])])
        # A custom snippet, or a key such as zfs_arc_max, may rely on the host code too.
        has_host_code = script.values["has_host_code"] or self.get_runtime(manager).calls_host_code(calling_code)
        runtime = self.get_runtime(manager, has_host_code=bool(has_host_code))
        return runtime.select_required_shell_modules(calling_code), runtime

    def _reject_network_calls(self, rendered_steps: list[_RenderedStep], runtime: Runtime) -> None:
        """Raises SnippetError if a custom step calls a network function in a script built without network code."""
        network_functions = self.get_runtime("ifupdown2").functions - runtime.functions
        for step in rendered_steps:
            code = _QUOTED.sub("", quote.strip_data(step["text"]))
            defined = set(re.findall(r"^(\w+) ?\(\)", code, re.MULTILINE))
            missing = find_possible_calls(code) & (network_functions - defined)
            if missing:
                why = f"calls {min(missing)}, which only the scripts of nodes with described interfaces contain"
                raise self._make_snippet_error(step["snippet"], line=0, why=why)

    def render_auxiliary_script(self, name: str, values: dict[str, Any]) -> str:
        """Renders a standalone helper script, such as update.sh. Raises SnippetError."""
        script = quote.remove_internal_markers(self._render_snippet(name, quote.mark_as_data(values)))
        return insert_library(script, before=END) if name.endswith(".sh") else script

    def render_node_lines(self, script: Script) -> list[str]:
        """Renders the node-specific lines of a script, with zeros in place of the checksum. Raises SnippetError."""
        marked_text, _ = self._render_node_specific_code(script)
        head = quote.remove_internal_markers(marked_text.removesuffix(_SCRIPT_END))
        return head.split("\n")[:-1]

    def get_runtime(self, manager: str, *, has_host_code: bool = True) -> Runtime:
        """Returns the shared shell library (runtime) for nodes with this network manager, such as ifupdown2."""
        return self._runtimes.get_runtime(Variant(manager, has_host_code))

    def _render_shared_file(self, name: str, variant: Variant, digest: str = NO_DIGEST) -> str:
        """Renders one template file of the shared shell library or of an optional shell module."""
        values: dict[str, Any] = {"version": __version__, "digest": digest, **variant._asdict()}
        values["limits"] = _DEFAULT_LIMITS
        values["undo_steps"] = " ".join(list_undo_steps())
        values["needed_units"] = [
            quote.Sh(" | ".join(row)) for row in quote.wrap_words_into_rows(NEEDED_UNITS, width=88)
        ]
        return quote.remove_internal_markers(self._shared_environment.get_template(name).render(values))

    def _render_node_specific_code(self, script: Script) -> tuple[str, list[_RenderedStep]]:
        """Renders the node-specific code of a script, and returns (text, rendered steps).

        The text still has the markers of `quote`, and a placeholder where the shared shell code will be inserted.
        """
        values = quote.mark_as_data(script.values)
        rendered_steps = [self._render_step(step, values) for step in script.steps]

        find_summary = self.get_runtime(script.values["manager"]).find_summary
        explained: set[str] = set()
        for step, rendered in zip(script.steps, rendered_steps, strict=True):
            if step.snippet != site_steps.SNIPPET:
                rendered["text"] = quote.Sh(
                    add_comments_to_first_function_calls(rendered["text"], find_summary, explained)
                )

        values |= {
            "version": quote.Data(__version__),
            "steps": rendered_steps,
            "step_names": " ".join(step.name for step in script.steps),
            "usage_text": self._render_usage(script),
            "digest": quote.Data(NO_DIGEST),
            "stated_limits": {
                name: limit for name, limit in values["limits"].items() if limit != _DEFAULT_LIMITS[name]
            },
        }
        return self._render_snippet("script.sh", values), rendered_steps

    def render_with_source_positions(self, script: Script, snippet: str = "script.sh") -> list[SourceLine]:
        """Renders a script's node-specific part or one shared file, and returns each line with its source position.

        Raises SnippetError.
        """
        from pvegen.shell.source_marks import parse_lines_with_source_positions

        marking_renderer = Renderer(self._site, self._language, marked=True)
        if snippet == "script.sh":
            text, _ = marking_renderer._render_node_specific_code(script)
        else:
            rendered = self.render_script(script)
            runtime = rendered.runtime
            variant = Variant(script.values["manager"], bool(runtime.host_functions))
            pieces = [*runtime.pieces, *(piece for chapter in rendered.chapters for piece in chapter.pieces)]
            digest_match = _DIGEST.search(next(piece.text for piece in pieces if piece.name == snippet))
            digest = digest_match[0] if digest_match else NO_DIGEST
            text = marking_renderer._render_shared_file(snippet, variant, digest)
        lines = parse_lines_with_source_positions(quote.remove_internal_markers(text))
        return [line._replace(snippet=locate_snippet(self._site, line.snippet)) for line in lines]

    def describe_step(self, script: Script, name: str) -> tuple[str, str]:
        """Returns the title of a step and the explanation of its purpose. Raises SnippetError."""
        step = next(step for step in script.steps if step.name == name)
        why = f"step.{step.snippet}.why"
        why_values = self._look_up_placeholder_values(why, step.values, script.values)
        return self.format_step_title(script, step), self.messages.format_plain_message(why, **why_values)

    def _render_step(self, step: Step, common: dict[str, Any]) -> _RenderedStep:
        """Renders one step's shell function, title and explanation, for insertion into the main template script.sh."""
        values = common | quote.mark_as_data(step.values)
        if step.name == "time":
            values["server_text"] = self._render_time_server_lines(values)

        name = f"steps/{step.snippet}.sh"
        function = step.name.replace("-", "_")
        text = self._render_snippet(name, values)
        if function not in _STEP.findall(text):
            raise self._make_snippet_error(name, line=0, why=f"does not define step_{function}()")

        title, why = f"step.{step.snippet}.title", f"step.{step.snippet}.why"
        title_values = self._look_up_placeholder_values(title, values)
        metadata = steps.get_step_metadata(step.name)
        return {
            "name": step.name,
            "of_cluster": metadata.of_cluster,
            "is_batched": steps.is_batched(step, common["target"]),
            "undoes_files": "files" in metadata.member_undoes,
            "undoes_units": "units" in metadata.member_undoes,
            "function": function,
            "snippet": locate_snippet(self._site, name),
            "text": quote.Sh(text),
            "title": self.messages.format_plain_message(title, **title_values),
            "title_word": self.messages.format_shell_quoted_message(title, **title_values),
            "why": self.messages.format_plain_message(why, **self._look_up_placeholder_values(why, values)),
        }

    def _render_time_server_lines(self, values: dict[str, Any]) -> quote.Data:
        """Returns "UNIT PATH LINE" for each configuration line of each time service, or "" without time servers."""
        lines = []
        for unit, path in values["config_of"]:
            config = self._render_config_file(f"files/{unit}.conf", values)
            lines += [f"{unit} {path} {line}\n" for line in config.splitlines()]
        return quote.Data("".join(lines) if values["servers"] else "")

    def _look_up_placeholder_values(self, message: str, *tables: dict[str, Any]) -> dict[str, Any]:
        """Looks up a value for each placeholder of a message, in the first of the given dicts that contains it.

        Values other than strings and integers are left out.
        """
        values = {}
        for name in self.messages.list_fields(message):
            value = next((table[name] for table in tables if name in table), None)
            if isinstance(value, (str, int)):
                values[name] = value
        return values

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

    def format_step_title(self, script: Script, step: Step) -> str:
        """Returns the title of a step, as the script prints it."""
        title = f"step.{step.snippet}.title"
        return self.messages.format_plain_message(
            title, **self._look_up_placeholder_values(title, step.values, script.values)
        )

    def _render_snippet(self, name: str, values: dict[str, Any]) -> str:
        """Renders a Jinja template (snippet), and shell-quotes the data that it inserts.

        Data in configuration files is not quoted here, because these files are quoted as a whole.
        """
        environment = self._config_environment if name.endswith(".conf") else self._environment
        try:
            return environment.get_template(name).render(values)
        except SnippetError:
            raise
        except Exception as error:  # a template can raise any exception
            snippet, line = self._locate_snippet_error(error, name)
            raise self._make_snippet_error(snippet, line, _describe_render_error(error)) from error

    def _render_config_file(self, name: str, values: dict[str, Any]) -> quote.Data:
        """Renders a configuration file, and verifies that it can be embedded in a here-document."""
        text = quote.Data(self._render_snippet(name, values))
        try:
            quote.format_heredoc(text)
        except ValueError as error:
            raise self._make_snippet_error(name, line=0, why=str(error)) from error
        return text

    def _locate_snippet_error(self, error: Exception, name: str) -> tuple[str, int]:
        """Returns the snippet and line at which rendering failed, preferring a custom snippet in the traceback."""
        if isinstance(error, jinja2.TemplateSyntaxError):
            return error.name or name, error.lineno
        import traceback

        frames = [(frame.filename, frame.lineno or 0) for frame in traceback.extract_tb(error.__traceback__)]
        for folder in filter(None, (self._site, layout.find_snippets_folder())):
            start = os.path.join(folder, "")
            for path, line in reversed(frames):
                if path.startswith(start):
                    return path.removeprefix(start), line
        return name, 0


@jinja2.pass_context
def _quote_template_value(_: jinja2.runtime.Context, value: Any) -> str:
    """Converts the result of a Jinja `{{ }}` expression for a shell script: all but shell code is quoted."""
    if isinstance(value, jinja2.Undefined):
        return str(value)
    return quote.quote_word(value)


@jinja2.pass_context
def _validate_config_value(_: jinja2.runtime.Context, value: Any) -> str:
    """Formats the value of `{{ }}` in a configuration file. Raises ValueError unless it is one printable line."""
    text = str(value)
    if not text.isprintable():
        raise ValueError(f"control character in {text!r}")
    return text


def _describe_render_error(error: Exception) -> str:
    """Returns a short explanation of an exception that a template raised."""
    if type(error) is KeyError:
        return f"no message {error}"
    if isinstance(error, jinja2.TemplateNotFound):
        return f"there is no snippet {error.name}"
    if isinstance(error, RecursionError):
        return "includes itself recursively"
    return str(error) or type(error).__name__


def _list_shared_texts(chapters: list[Chapter], runtime: Runtime) -> list[str]:
    """Returns the texts that follow the head of a script. They are large, so callers avoid joining them twice."""
    return [*(chapter.text for chapter in chapters), runtime.text, END]


def insert_script_digest(head: str, rest: Iterable[str] = ()) -> str:
    """Computes a script's SHA-256, and returns `head` with that checksum in its second line.

    `head` is the start of the script, and `rest` has the texts that follow it. The checksum covers all of them, except
    for the second line.
    """
    first, _, others = head.split("\n", 2)
    checksum = hashlib.sha256(f"{first}\n{others}".encode())
    for text in rest:
        checksum.update(text.encode())
    return f"{first}\ndigest='{checksum.hexdigest()}'\n{others}"


def read_script_digest(script: str) -> str:
    """Returns the checksum from the second line of a script."""
    digest_line = script.split("\n", maxsplit=2)[1]
    return digest_line.removeprefix("digest='").removesuffix("'")


def _find_step_line_numbers(head: str, steps: list[_RenderedStep]) -> Iterator[tuple[int, str]]:
    """Finds where each step begins and ends in a rendered script, and yields (line number, template file) pairs.

    A step's first line is paired with its template. The line after the step is paired with the main template,
    script.sh.
    """
    position, line = 0, 1
    for step in steps:
        start = head.find(step["text"], position)
        line += head.count("\n", position, start)
        yield line, step["snippet"]
        position = start + len(step["text"])
        line += step["text"].count("\n")
        yield line, "script.sh"


def _find_shared_file_line_numbers(line: int, pieces: list[Piece]) -> Iterator[tuple[int, str]]:
    """Yields (first line number, file name) for each shared shell file in a script. The first file starts at `line`.

    A final pair assigns the remaining lines to the main template, script.sh.
    """
    for piece in pieces:
        yield line, piece.name
        line += piece.lines
    yield line, "script.sh"
