"""Formats the part of `pvegen diff` about script changes that the description did not cause, as after an upgrade."""

from functools import partial

from pvegen import __version__
from pvegen.comparison.baseline import CodeChanges
from pvegen.comparison.changelog import ReleaseActions, list_required_actions
from pvegen.messages import catalogue
from pvegen.support.versions import parse_version

_format = partial(catalogue.format_message, "review")


def format_code_changes(code: CodeChanges) -> list[str]:
    """Returns lines that say which code has changed, and how to compare it."""
    lines, parts = [], code.parts
    if code.version != __version__:
        key = "newer_pvegen" if _is_downgrade(code) else "other_pvegen"
        lines.append(_format(key, version=code.version, this=__version__))
        lines.append(_format("compare_code"))
        if not _is_downgrade(code) and list_required_actions(code.version, __version__) is None:
            lines.append(_format("no_changelog"))
    else:
        if code.scripts:
            lines.append(_format("built_otherwise", scripts=", ".join(code.scripts), this=__version__))
        if parts.old != parts.new or parts.chapters:
            lines.append(_format("runtime_changed"))
    if parts.node_parts:
        lines.append(_format("own_changed", scripts=", ".join(parts.node_parts)))
    return lines


def list_upgrade_actions(code: CodeChanges | None) -> list[ReleaseActions]:
    """Returns the required actions of the releases since the earlier build."""
    if code is None or code.version == __version__:
        return []
    return list_required_actions(code.version, __version__) or []


def _is_downgrade(code: CodeChanges) -> bool:
    return parse_version(code.version) > parse_version(__version__)
