"""Scripts from plans: the snippets spelled out, and the runtime below them.

Snippets are Jinja templates. Whatever they print is quoted by its type
(`quote`): a snippet cannot forget to.
"""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any, NamedTuple

import jinja2

from pvegen import __version__
from pvegen.bytecode import TemplateCache
from pvegen.describe.model.description import Limits
from pvegen.plan import Script, Step
from pvegen.shell import awk, quote, steps
from pvegen.shell.call_comments import annotate_first_calls
from pvegen.shell.runtime import END, NO_DIGEST, Chapter, Piece, Runtime, RuntimeBuilder
from pvegen.shell.snippets import Messages, SnippetError, SnippetLoader, find_snippets_folder, make_snippet_error

if TYPE_CHECKING:
    from pvegen.shell.source_marks import SourceLine

# How snippets are written. The shell has {# itself, in ${#name}.
SYNTAX: dict[str, Any] = {
    "trim_blocks": True,
    "lstrip_blocks": True,
    "keep_trailing_newline": True,
    "comment_start_string": "{!#",
    "comment_end_string": "#!}",
}

# The time limits that the runtime has by itself.
_LIMITS = {name: known.default for name, known in Limits.KEYS.items()}
# How the frame ends: what scripts share comes between it and its last line.
_REST = f"@runtime@\n{END}"
_DIGEST = re.compile(r"\b[0-9a-f]{64}$", re.MULTILINE)
# The function of a step.
_STEP = re.compile(r"^step_(\w+)\s*\(\)", re.MULTILINE)
# The calls that not every script knows, by which of its values it does, and the chapter's function.
_CALLS = {
    "keys": ("has_trust", "call_keys"), "fingerprint": ("fingerprints", "call_fingerprint"),
    "admit": ("admits", "call_admit"), "close": ("admits", "call_close"), "secret": ("secrets", "call_secret"),
    "watch": ("watches", "call_watch"),
}  # fmt: skip
# The functions of chapters that the runtime itself calls, by the manager of networks whose files it edits with them.
_OF_MANAGER = {"etcnet": ["want_absent", "make_directory"]}
# The options that not every script knows, by what messages call them: by which of its values it does, and the function.
_OPTIONS = {
    "new": (("creates_cluster",), ""),
    "fingerprint": (("by_api",), "option_fingerprint"),
    "password_fd": (("by_api", "secrets"), "option_password_fd"),
    "token_file": (("secrets",), "option_token_file"),
    "secret": (("secrets",), "option_secret"),
}


class RenderedScript(NamedTuple):
    """A script.

    head: its own part; own: the same without any data; chapters: those that it needs, below that; runtime: the
    rest; origins: (first line, snippet) pairs in ascending order.
    """

    node: str
    head: str
    own: str
    chapters: list[Chapter]
    runtime: Runtime
    origins: list[tuple[int, str]]

    @property
    def shared(self) -> str:
        """All that is not its own, but for the last lines."""
        return "".join(chapter.text for chapter in self.chapters) + self.runtime.text

    @property
    def text(self) -> str:
        """The whole script."""
        return "".join((self.head, self.shared, END))

    def find_snippet_for_line(self, line: int) -> str:
        """The snippet that a line of the script comes from."""
        found = "script.sh"
        for first, snippet in self.origins:
            if first > line:
                break
            found = snippet
        return found


class Renderer:
    """Spells out scripts from one set of snippets, in one language."""

    def __init__(
        self, site: str | os.PathLike[str] | None = None, language: str = "en", *, marked: bool = False
    ) -> None:
        """Raises SnippetError.

        site: a folder whose snippets stand in for ours of the same name; marked: the snippets print
        what `lines` reads, for `printed` alone.
        """
        self._site = os.fspath(site) if site else None
        self._language = language
        self._folders = ([self._site] if self._site else []) + [find_snippets_folder()]
        self.messages = Messages(self._folders, language)
        self._environment = self._make_environment(_quote_template_value, self._folders, marked=marked)
        self._files = self._make_environment(_validate_config_value, self._folders)
        self._shared = self._make_environment(_quote_template_value, self._folders[-1:], marked=marked)
        self._runtimes = RuntimeBuilder(self._folders, self.messages, self._render_shared_file)

    def _make_snippet_error(self, name: str, line: int, why: str) -> SnippetError:
        """What is wrong with a snippet, which is a site's own if there is one of its name."""
        of_site = self._site is not None and os.path.exists(os.path.join(self._site, name))
        return make_snippet_error(self._site if of_site else None, name, line, why)

    def _make_environment(self, finalize: Any, folders: list[str], *, marked: bool = False) -> jinja2.Environment:
        environment = jinja2.Environment(
            loader=SnippetLoader(folders),
            bytecode_cache=None if marked else TemplateCache(),
            extensions=["pvegen.shell.source_marks.SourceMarks"] if marked else [],
            auto_reload=False,
            autoescape=False,
            # Nothing of `quote` may be worked out ahead: what is compiled outlives this version of it.
            optimized=False,
            undefined=jinja2.StrictUndefined,
            finalize=finalize,
            **SYNTAX,
        )
        environment.globals |= {
            "m": self.messages.format_quoted,
            "check": self.messages.format_check,
            "fault": self.messages.format_fault,
            "t": self.messages.format_plain,
            "v": quote.mark_as_expansion,
            "awk": awk.quote_program,
        }
        environment.filters |= {
            "string": quote.quote_string,
            "lines": quote.quote_lines,
            "heredoc": quote.format_heredoc,
            "comment": quote.format_comment,
            "sh": quote.mark_as_shell,
            "rows": quote.split_into_rows,
        }
        return environment

    def render_script(self, script: Script) -> RenderedScript:
        """Spell out one node's script. Raises SnippetError."""
        own, parts = self._render_node_part(script)
        head = own.removesuffix(_REST)
        runtime = self.get_runtime(script.values["manager"])
        called = [_OPTIONS[name][1] for name in _list_extra_options(script)]
        called += [_CALLS[name][1] for name in _list_extra_actions(script)]
        called += _OF_MANAGER.get(script.values["manager"], [])
        bare = quote.strip_data(head)
        chapters = runtime.select_chapters("\n".join([bare, *called]))
        ours = insert_script_digest(
            quote.strip_data_marks(head), "".join([*(chapter.text for chapter in chapters), runtime.text, END])
        )
        pieces = [*(piece for chapter in chapters for piece in chapter.pieces), *runtime.pieces]
        shared = _locate_shared_files(head.count("\n") + 1, pieces)
        return RenderedScript(
            script.node, ours, bare, chapters, runtime, [(1, "script.sh"), *_locate_steps(head, parts), *shared]
        )

    def render_auxiliary_script(self, name: str, values: dict[str, Any]) -> str:
        """A script that is no node's, and stands by itself. Raises SnippetError."""
        return quote.strip_data_marks(self._render_snippet(name, quote.mark_as_data(values)))

    def render_node_lines(self, script: Script) -> list[str]:
        """The lines of a script above its runtime, without its digest. Raises SnippetError."""
        return quote.strip_data_marks(self._render_node_part(script)[0].removesuffix(_REST)).split("\n")[:-1]

    def get_runtime(self, manager: str) -> Runtime:
        """The runtime for nodes whose network this manager has."""
        return self._runtimes.get_runtime(manager)

    def _render_shared_file(self, name: str, manager: str, digest: str = NO_DIGEST) -> str:
        """The text of a file of the runtime or of a chapter."""
        values: dict[str, Any] = {"version": __version__, "manager": manager, "digest": digest}
        values |= {"steps": list(steps.load_step_metadata().values()), "limits": _LIMITS}
        return quote.strip_data_marks(self._shared.get_template(name).render(values))

    def _render_node_part(self, script: Script) -> tuple[str, list[dict[str, Any]]]:
        """A script's own part with @runtime@ where the rest is to stand, and its steps."""
        values = quote.mark_as_data(script.values)
        parts = [self._render_step(step, values) for step in script.steps]
        uses, known = self.get_runtime(script.values["manager"]).uses, set[str]()
        for part in parts:
            part["text"] = quote.Sh(annotate_first_calls(part["text"], uses, known))
        values |= {
            "version": quote.Data(__version__),
            "steps": parts,
            "step_names": " ".join(step.name for step in script.steps),
            "usage_text": self._render_usage(script),
            "digest": quote.Data(NO_DIGEST),
            "stated_limits": {name: limit for name, limit in values["limits"].items() if limit != _LIMITS[name]},
        }
        return self._render_snippet("script.sh", values), parts

    def render_with_sources(self, script: Script, snippet: str = "script.sh") -> list[SourceLine]:
        """What the snippets print for a script, or one file of the runtime for it, each line with where it is from.

        Raises SnippetError.
        """
        from pvegen.shell.source_marks import parse_marked_lines

        marked = Renderer(self._site, self._language, marked=True)
        if snippet == "script.sh":
            made, _ = marked._render_node_part(script)
        else:
            manager = script.values["manager"]
            runtime = self.get_runtime(manager)
            pieces = [*runtime.pieces, *(piece for chapter in runtime.chapters for piece in chapter.pieces)]
            digest = _DIGEST.search(next(piece.text for piece in pieces if piece.name == snippet))
            digested = digest[0] if digest else NO_DIGEST
            made = marked._render_shared_file(snippet, manager, digested)
        return parse_marked_lines(quote.strip_data_marks(made))

    def describe_step(self, script: Script, name: str) -> tuple[str, str]:
        """The title of a step and its reason, as a script says them. Raises SnippetError."""
        step = next(step for step in script.steps if step.name == name)
        why = f"step.{step.snippet}.why"
        return self.format_step_title(script, step), self.messages.format_plain(
            why, **self._pick_message_values(why, step.values, script.values)
        )

    def _render_step(self, step: Step, common: dict[str, Any]) -> dict[str, Any]:
        """One step's function, its title and what the reader is told about it."""
        values = common | quote.mark_as_data(step.values)
        if step.name == "time":
            configs = values["config_of"]
            lines = {unit: self._render_config_file(f"files/{unit}.conf", values) for unit, _ in configs}
            text = "".join(f"{unit} {path} {line}\n" for unit, path in configs for line in lines[unit].splitlines())
            values["server_text"] = quote.Data(text if values["servers"] else "")
        name, function = f"steps/{step.snippet}.sh", step.name.replace("-", "_")
        text = self._render_snippet(name, values)
        if function not in _STEP.findall(text):
            raise self._make_snippet_error(name, 0, f"does not define step_{function}()")
        title, why = f"step.{step.snippet}.title", f"step.{step.snippet}.why"
        named = self._pick_message_values(title, values)
        return {
            "name": step.name,
            "function": function,
            "snippet": name,
            "text": quote.Sh(text),
            "title": self.messages.format_plain(title, **named),
            "title_word": self.messages.format_quoted(title, **named),
            "why": self.messages.format_plain(why, **self._pick_message_values(why, values)),
        }

    def _pick_message_values(self, message: str, *tables: dict[str, Any]) -> dict[str, Any]:
        """What a message names of a step's values, texts and numbers; the first table that has one is right."""
        found = {}
        for name in self.messages.fields.get(message, ()):
            value = next((table[name] for table in tables if name in table), None)
            if isinstance(value, (str, int)):
                found[name] = value
        return found

    def _render_usage(self, script: Script) -> str:
        """The usage: calls and options that this script knows."""
        lines: list[str] = [self.messages.format_plain("usage.short", node=script.node, script=f"{script.node}.sh")]
        lines += [f"  {call:<12} {text}" for call, text in self.list_actions(script)]
        lines += [f"  {text}" for text in self.list_options(script)]
        return "\n".join(lines) + "\n"

    def list_actions(self, script: Script) -> list[tuple[str, str]]:
        """The calls that a script knows, and what the usage says of each."""
        shown = ["check", "apply", "verify", "confirm", "rollback", *_list_extra_actions(script), "steps", "help"]
        return [
            (call, self.messages.format_plain(f"usage.{call}", minutes=script.values["open_minutes"])) for call in shown
        ]

    def list_options(self, script: Script) -> list[str]:
        """The options that a script knows, as the usage says them: name, blanks, text."""
        options = ["only", "quiet", "text", "receipt", "overwrite", "back", "within", "confirm", "activate"]
        options += [option for option in _list_extra_options(script) if option != "secret"]
        return [self.messages.format_plain(f"usage.option_{option}") for option in options]

    def format_step_title(self, script: Script, step: Step) -> str:
        """A step's title, as a run of the script says it."""
        title = f"step.{step.snippet}.title"
        return self.messages.format_plain(title, **self._pick_message_values(title, step.values, script.values))

    def _render_snippet(self, name: str, values: dict[str, Any]) -> str:
        """A snippet with its values; data is marked, but in configuration files, which are data as a whole."""
        environment = self._files if name.startswith("files/") else self._environment
        try:
            return environment.get_template(name).render(values)
        except SnippetError:
            raise
        except Exception as error:  # a snippet is a program: it can fail in any way
            raise self._make_snippet_error(
                *self._locate_snippet_error(error, name), _describe_render_error(error)
            ) from error

    def _render_config_file(self, name: str, values: dict[str, Any]) -> quote.Data:
        """A configuration file, which must be text that a script can carry."""
        text = quote.Data(self._render_snippet(name, values))
        try:
            quote.format_heredoc(text)
        except ValueError as error:
            raise self._make_snippet_error(name, 0, str(error)) from error
        return text

    def _locate_snippet_error(self, error: Exception, name: str) -> tuple[str, int]:
        """The snippet and the line at which rendering a snippet failed: a site's own, if one has part in it."""
        if isinstance(error, jinja2.TemplateSyntaxError):
            return error.name or name, error.lineno
        import traceback

        frames = [(frame.filename, frame.lineno or 0) for frame in traceback.extract_tb(error.__traceback__)]
        for folder in self._folders:
            start = os.path.join(folder, "")
            for path, line in reversed(frames):
                if path.startswith(start):
                    return path.removeprefix(start), line
        return name, 0


def _list_extra_options(script: Script) -> list[str]:
    """The options of a script that not every script knows, as messages call them."""
    known = script.values | {"creates_cluster": script.values["creates"] and script.values["is_cluster"]}
    return [name for name, (values, _) in _OPTIONS.items() if any(known[value] for value in values)]


def _list_extra_actions(script: Script) -> list[str]:
    """The calls of a script that not every script knows."""
    return [call for call, (value, _) in _CALLS.items() if script.values[value]]


@jinja2.pass_context
def _quote_template_value(_: jinja2.runtime.Context, value: Any) -> str:
    """What `{{ }}` prints in a script: shell text as it is, all else quoted."""
    if isinstance(value, jinja2.Undefined):
        return str(value)
    return quote.quote_word(value)


@jinja2.pass_context
def _validate_config_value(_: jinja2.runtime.Context, value: Any) -> str:
    """What `{{ }}` prints in a configuration file: the text, which must be one line."""
    text = str(value)
    if not text.isprintable():
        raise ValueError(f"control character in {text!r}")
    return text


def _describe_render_error(error: Exception) -> str:
    """What is wrong, in a few words."""
    if type(error) is KeyError:
        return f"no message {error}"
    if isinstance(error, jinja2.TemplateNotFound):
        return f"there is no snippet {error.name}"
    if isinstance(error, RecursionError):
        return "includes itself without end"
    return str(error) or type(error).__name__


def insert_script_digest(head: str, rest: str = "") -> str:
    """A script, or the first part of one, with the digest of all other lines in its second line."""
    first, _, others = head.split("\n", 2)
    digest = hashlib.sha256(f"{first}\n{others}{rest}".encode()).hexdigest()
    return f"{first}\ndigest='{digest}'\n{others}"


def read_script_digest(script: str) -> str:
    """The digest that a script has in its second line."""
    return script.split("\n", 2)[1].removeprefix("digest='").removesuffix("'")


def _locate_steps(head: str, steps: list[dict[str, Any]]) -> Iterator[tuple[int, str]]:
    """Where the steps begin, and where the frame goes on after each."""
    at, line = 0, 1
    for step in steps:
        start = head.find(step["text"], at)
        line += head.count("\n", at, start)
        yield line, step["snippet"]
        at = start + len(step["text"])
        line += step["text"].count("\n")
        yield line, "script.sh"


def _locate_shared_files(line: int, pieces: list[Piece]) -> Iterator[tuple[int, str]]:
    """Where the files of what scripts share begin, the first at a line, and what comes after them."""
    for piece in pieces:
        yield line, piece.name
        line += piece.lines
    yield line, "script.sh"
