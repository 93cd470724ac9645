"""Sets up Jinja for the snippets, renders single files, and locates their errors.

Every value that a snippet prints is quoted automatically (see `quote`).
"""

import os
from typing import Any
lazy import traceback

import jinja2

from pvegen.pve import removal_rules
from pvegen.pve.defaults import format_defaults
from pvegen.pve.deleted_keys import (
    format_safe_values,
    list_firewall_defaults,
    list_judged_options,
    list_reset_options,
    list_resettable_options,
)
from pvegen.pve.harmless import format_harmless_options, load_declaration
from pvegen.pve.storage import TYPES, list_options_that_keep_volumes
from pvegen.shell import awk, layout, programs, quote, remote_programs, site_code
from pvegen.shell.snippets import Messages, SnippetError, SnippetLoader, locate_snippet, make_snippet_error
from pvegen.support.bytecode import TemplateCache

# The Jinja syntax of snippets. The default comment marker {# would clash with the shell's ${#name}.
SYNTAX: dict[str, Any] = {
    "trim_blocks": True,
    "lstrip_blocks": True,
    "keep_trailing_newline": True,
    "comment_start_string": "{!#",
    "comment_end_string": "#!}",
}


class Templates:
    """The built-in snippets, and the custom ones in the folder `site`.

    `marked` tags each output line with its template position.
    """

    def __init__(self, site: str | None, messages: Messages, *, marked: bool) -> None:
        self._site, self._messages = site, messages
        self._environment = self._make_environment(_quote_template_value, site, marked=marked)
        self._config_environment = self._make_environment(_validate_config_value, site)
        self._shared_environment = self._make_environment(_quote_template_value, site=None, marked=marked)

    def render_shared_file(self, name: str, values: dict[str, Any]) -> str:
        """Renders a file of the shared code, which no custom snippet can replace."""
        return self._shared_environment.get_template(name).render(values)

    def render_snippet(self, name: str, values: dict[str, Any]) -> str:
        """Renders a Jinja template (snippet), and shell-quotes the data that it inserts.

        Data in configuration files is not quoted here, because these files are quoted as a whole.
        """
        environment = self._config_environment if name.endswith(".conf") else self._environment
        try:
            return environment.get_template(name).render(values)
        except SnippetError, MemoryError:
            raise
        except Exception as error:  # a template can raise any exception
            snippet, line = self._locate_snippet_error(error, name)
            raise self.make_error(snippet, line, _describe_render_error(error)) from error

    def render_config_file(self, name: str, values: dict[str, Any]) -> quote.Data:
        """Renders a configuration file, and verifies that it can be embedded in a here-document."""
        text = quote.Data(self.render_snippet(name, values))
        try:
            quote.format_heredoc(text)
        except ValueError as error:
            raise self.make_error(name, line=0, why=str(error)) from error
        return text

    def make_error(self, name: str, line: int, why: str) -> SnippetError:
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
            "m": self._messages.format_shell_quoted_message,
            "check": self._messages.format_check_arguments,
            "fault": self._messages.format_failure_arguments,
            "t": self._messages.format_plain_message,
            "v": quote.mark_for_variable_expansion,
            "awk": awk.quote_awk_program,
            "remote_program": remote_programs.quote_remote_program,
            "print_program": programs.format_print_command,
            "safe_storage_options": list_options_that_keep_volumes(),
            "harmless_options": "\n".join(format_harmless_options(load_declaration()["files"])),
            "format_removal_rules": removal_rules.format_all_rules,
            "format_removal_sources": removal_rules.format_all_sources,
            "default_content": " ".join(f"{name}={','.join(sorted(kind.content))}" for name, kind in TYPES.items()),
            "option_defaults": "\n".join(format_defaults()),
            "resettable_options": list_resettable_options(),
            "reset_options": list_reset_options(),
            "judged_options": list_judged_options(),
            "safe_values": format_safe_values(),
            "firewall_defaults": list_firewall_defaults(),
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

    def _locate_snippet_error(self, error: Exception, name: str) -> tuple[str, int]:
        """Returns the snippet and line at which rendering failed, preferring a custom snippet in the traceback."""
        if isinstance(error, jinja2.TemplateSyntaxError):
            return error.name or name, error.lineno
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
