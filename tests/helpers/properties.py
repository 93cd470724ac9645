"""Hypothesis settings. Property tests use the same examples on every run, so that none fails at random.

PVEGEN_PROPERTIES=long tries more examples, and PVEGEN_PROPERTIES=search tries new ones.
"""

from __future__ import annotations

import os

from hypothesis import HealthCheck, settings

PROPERTIES_MODE = os.environ.get("PVEGEN_PROPERTIES", "")

settings.register_profile(
    "pvegen",
    deadline=None,
    database=None,
    derandomize=PROPERTIES_MODE != "search",
    suppress_health_check=list(HealthCheck),
)
settings.load_profile("pvegen")


def limit_examples(few: int, many: int = 0) -> settings:
    """Returns settings for FEW examples, or, if PVEGEN_PROPERTIES is set, for MANY (by default ten times FEW)."""
    return settings(settings.get_profile("pvegen"), max_examples=(many or 10 * few) if PROPERTIES_MODE else few)
