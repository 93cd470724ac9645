"""Renders the steps of a node's own part: their shell functions, titles and explanations."""

import re
from typing import Any

from pvegen.script import Script, Step
from pvegen.shell import quote, steps
from pvegen.shell.rendered_script import (
    RenderedStep,
)
from pvegen.shell.snippets import Messages, locate_snippet
from pvegen.shell.templates import Templates

# The definition of a step function.
_STEP = re.compile(r"^step_(\w+)\s*\(\)", re.MULTILINE)


class StepRenderer:
    """Renders single steps. `site` is the folder of custom snippets."""

    def __init__(self, templates: Templates, messages: Messages, site: str | None) -> None:
        self._templates, self._messages, self._site = templates, messages, site

    def render(self, step: Step, common: dict[str, Any]) -> RenderedStep:
        """Renders one step's shell function, title and explanation, for insertion into the main template script.sh."""
        values = common | quote.mark_as_data(step.values)
        if step.name == "time":
            values["server_text"] = self._render_time_server_lines(values)

        name = f"steps/{step.snippet}.sh"
        function = step.name.replace("-", "_")
        text = self._templates.render_snippet(name, values)
        if function not in _STEP.findall(text):
            raise self._templates.make_error(name, line=0, why=f"does not define step_{function}()")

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
            "title": self._messages.format_plain_message(title, **title_values),
            "title_word": self._messages.format_shell_quoted_message(title, **title_values),
            "why": self._messages.format_plain_message(why, **self._look_up_placeholder_values(why, values)),
        }

    def describe(self, script: Script, name: str) -> tuple[str, str]:
        """Returns the title of a step and the explanation of its purpose. Raises SnippetError."""
        step = next(step for step in script.steps if step.name == name)
        why = f"step.{step.snippet}.why"
        why_values = self._look_up_placeholder_values(why, step.values, script.values)
        return self.format_title(script, step), self._messages.format_plain_message(why, **why_values)

    def format_title(self, script: Script, step: Step) -> str:
        """Returns the title of a step, as the script prints it."""
        title = f"step.{step.snippet}.title"
        return self._messages.format_plain_message(
            title, **self._look_up_placeholder_values(title, step.values, script.values)
        )

    def _render_time_server_lines(self, values: dict[str, Any]) -> quote.Data:
        """Returns "UNIT PATH LINE" for each configuration line of each time service, or "" without time servers."""
        lines = []
        for unit, path in values["config_of"]:
            config = self._templates.render_config_file(f"files/{unit}.conf", values)
            lines += [f"{unit} {path} {line}\n" for line in config.splitlines()]
        return quote.Data("".join(lines) if values["servers"] else "")

    def _look_up_placeholder_values(self, message: str, *tables: dict[str, Any]) -> dict[str, Any]:
        """Looks up a value for each placeholder of a message, in the first of the given dicts that contains it.

        Values other than strings and integers are left out.
        """
        values = {}
        for name in self._messages.list_fields(message):
            value = next((table[name] for table in tables if name in table), None)
            if isinstance(value, (str, int)):
                values[name] = value
        return values
