"""Generates the JSON Schema (draft 2020-12) of a description from the model."""

from typing import Any

from pvegen.describe.model.declarations import REQUIRED, Key, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import Kind, ListOf, MapOf
from pvegen.describe.model.spelling import spell_key
from pvegen.targets import Targets, get_builtin_targets


def build_json_schema(targets: Targets | None = None) -> dict[str, Any]:
    """Return the JSON Schema, which covers every rule that involves only one key.

    `targets` defaults to the built-in targets.
    """
    schema = {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "pvegen: description of a Proxmox VE cluster",
        **_build_table_schema(Description),
    }
    schema["properties"]["cluster"]["properties"]["target"]["enum"] = (targets or get_builtin_targets()).list_names()
    return schema


def _build_table_schema(kind: type[Table]) -> dict[str, Any]:
    """Return a table's schema. Editors offer the documented spelling of each key, and accept the others."""
    keys = {spell_key(name): key for name, key in kind.KEYS.items()}
    required = [name for name, key in keys.items() if key.default is REQUIRED]
    schema: dict[str, Any] = {
        "type": "object",
        "description": (kind.__doc__ or "").strip(),
        "properties": {name: _build_key_schema(key) for name, key in keys.items()},
        "patternProperties": {
            f"^{name.replace('_', '[-_]')}$": _build_key_schema(key) for name, key in keys.items() if "_" in name
        },
        "additionalProperties": False,
    }
    # A required key with an underscore can have either spelling.
    schema["required"] = [name for name in required if "_" not in name]
    schema["allOf"] = [
        {"anyOf": [{"required": [name]}, {"required": [name.replace("_", "-")]}]} for name in required if "_" in name
    ]
    return {name: value for name, value in schema.items() if value not in ([], {})}


def _build_key_schema(key: Key) -> dict[str, Any]:
    if isinstance(key.kind, type):
        inner = _build_table_schema(key.kind)
        if not key.many:
            return inner | {"description": key.doc}
        least = {"minItems": 1} if key.default is REQUIRED else {}
        return {"type": "array", "description": key.doc, "items": inner, **least}
    schema = _build_value_schema(key.kind) | {"description": key.doc}
    if key.default is not REQUIRED and key.default is not None:
        schema["default"] = list(key.default) if isinstance(key.default, tuple) else key.default
    return schema | {"examples": [key.parse_example()]}


def _build_value_schema(kind: Kind | ListOf | MapOf) -> dict[str, Any]:
    if isinstance(kind, MapOf):
        # A nested table is a key with dots that was written without quotes. The converter checks the keys.
        return {
            "type": "object",
            "additionalProperties": {"anyOf": [_build_value_schema(kind.value), {"type": "object"}]},
        }
    if isinstance(kind, ListOf):
        least = {"minItems": kind.at_least} if kind.at_least else {}
        return {"type": "array", "items": _build_value_schema(kind.item), "uniqueItems": not kind.may_repeat, **least}
    types = kind.base.replace("float", "number").split(" or ")
    return {"type": types if len(types) > 1 else types[0], **kind.schema}
