"""Formats the output of `pvegen diff` as JSON. Fields may be added, but never changed or removed.

A script's shared code consists of the runtime, which every script has, and of optional modules, called chapters. The
"hands" are the runtime's functions that modify a node. A fate says what happens to an object or a permission on the
nodes. Host tables, such as [[file]], configure a node's operating system.

The JSON object:

    {"format": 1, "pvegen": "0.5.0", "old": "dist/mypve", "new": "cluster.toml", "risk": "link",
     "changes": [{"kind": "changed", "key": "node[pve2].address", "name": "node[pve2].address", "old": "10.0.0.252/24",
                  "new": "10.0.0.62/24", "risk": "link", "lines": [],
                  "effects": [{"step": "bridge", "risk": "link", "nodes": ["pve2"]}]}],
     "run": ["pve1", "pve2"], "added": [], "removed": [], "reverted": {}, "built_otherwise": [],
     "dropped": [{"name": "user/ben@pve", "fate": "stays", "command": ["pveum", "userdel", "ben@pve"]}],
     "permissions": [{"fate": "keeps", "holder": "ben@pve", "role": "PVEAdmin", "path": "/", "group": "admins"}],
     "surviving_keys": [{"fingerprint": "SHA256:...", "label": "ben", "place": "ssh.root_keys", "nodes": ["pve1"]}],
     "chapters_added": ["firewall"],
     "runtime_changed": false, "hands_changed": false, "chapters_changed": [], "own_parts_changed": [],
     "old_pvegen": "0.4.0", "actions_required": [{"version": "0.5.0", "lines": ["- Run `verify`."]}],
     "warnings": [{"code": "PVE951", "file": "cluster.toml", "line": 31, "message": "...", "fix": "..."}],
     "new_nodes": [{"name": "pve4", "address": "10.0.0.254", "member": "pve1", "login": "password"}]}

"name" is the key as the text shows it, and "lines" is the unified diff of a source file or a content. "values"
has the other stated keys of an added entry. A permission's fate is "gets", "loses" or "keeps".
"chapters_added" is the shared code that the change brings into the scripts.
"dropped" lists the objects that are no longer described; their fate is "removed" (by the next plan), "stays" or
"excepted", and for the host tables "undone" (by the next apply), "installed" or "not-undone".
"surviving_keys" lists the places where a deleted SSH key still gives access. "reverted" maps a node
to the commit whose script it gets again. The fields from "runtime_changed" to "old_pvegen" are null if there are no
built scripts to compare. If the shared code is not committed, any change of it sets "runtime_changed" and
"hands_changed", and "chapters_changed" is empty.
For a new cluster, all nodes are in "added", and "changes" adds each node and table.
For several descriptions, "clusters" lists one such object for each, with the name in "cluster".
"""

import json
from collections.abc import Mapping
from typing import Any

from pvegen import __version__
from pvegen.comparison.code_report import list_upgrade_actions
from pvegen.comparison.compare import Change
from pvegen.comparison.report import DiffReport
from pvegen.document.toml import to_plain_value
from pvegen.error_report import Finding
from pvegen.script.risks import Risk, get_rank


def format_diff_json(report: DiffReport) -> str:
    """Formats a comparison as JSON."""
    return _dump(_convert_report_to_json(report))


def format_fleet_json(reports: Mapping[str, DiffReport]) -> str:
    """Formats the comparisons, by the names of their clusters, as JSON."""
    clusters = [{"cluster": name, **_convert_report_to_json(report)} for name, report in reports.items()]
    return _dump({"format": 1, "pvegen": __version__, "clusters": clusters})


def _dump(data: dict[str, Any]) -> str:
    return json.dumps(data, indent=2, ensure_ascii=False) + "\n"


def _convert_report_to_json(report: DiffReport) -> dict[str, Any]:
    compared, code = report.compared, report.before.code
    parts = code.parts if code else None
    return {
        "format": 1,
        "pvegen": __version__,
        "old": report.old,
        "new": report.after,
        "risk": max((change.risk for change in compared.changes), key=get_rank, default=Risk.NONE),
        "changes": [_convert_change_to_json(change) for change in compared.changes],
        "run": compared.run,
        "added": compared.added,
        "removed": compared.removed,
        "dropped": [{"name": item.name, "fate": item.fate, "command": item.command} for item in report.dropped],
        "permissions": [{"fate": item.fate, **item.grant._asdict()} for item in compared.permissions],
        "surviving_keys": [item._asdict() for item in compared.surviving_keys],
        "chapters_added": list(report.compared.shared_code.added),
        "reverted": dict(report.reverted),
        "built_otherwise": list(code.scripts) if code else [],
        "runtime_changed": parts.old != parts.new if parts else None,
        "hands_changed": parts.is_state_changing_code_changed if parts else None,
        "chapters_changed": list(parts.chapters) if parts else None,
        "own_parts_changed": list(parts.node_parts) if parts else None,
        "old_pvegen": code.version if code else None,
        "actions_required": [release._asdict() for release in list_upgrade_actions(code)],
        "warnings": [_convert_warning_to_json(warning) for warning in report.warnings],
        "new_nodes": [node._asdict() for node in report.new_nodes],
    }


def _convert_change_to_json(change: Change) -> dict[str, Any]:
    effects = [effect._asdict() for effect in change.effects]
    return {
        "kind": change.kind,
        "key": change.key,
        "name": change.name or change.key,
        "old": to_plain_value(change.old),
        "new": to_plain_value(change.new),
        "risk": change.risk,
        "lines": list(change.lines),
        "values": dict(change.values),
        "effects": effects,
    }


def _convert_warning_to_json(warning: Finding) -> dict[str, Any]:
    return {
        "code": warning.diagnostic.code,
        "file": warning.diagnostic.source.name,
        "line": warning.place.line if warning.place else None,
        "message": warning.what,
        "fix": warning.do,
    }
