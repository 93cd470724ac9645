"""Reads the recipes of docs/workflow.md."""

from __future__ import annotations

from typing import Any

import yaml

from helpers import workstation


def read_yaml_blocks() -> list[dict[str, Any]]:
    """Returns the YAML blocks of docs/workflow.md in their order: pre-commit, GitHub, GitLab."""
    parts = (workstation.ROOT / "docs" / "workflow.md").read_text("utf-8").split("```yaml\n")[1:]
    return [yaml.safe_load(part.split("```")[0]) for part in parts]
