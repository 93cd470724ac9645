"""How the tests of properties look for cases: the same ones each time, that none of them fails by chance.

PVEGEN_PROPERTIES=long tries more of them, PVEGEN_PROPERTIES=search new ones.
"""

from __future__ import annotations

import os

from hypothesis import HealthCheck, settings

WAY = os.environ.get("PVEGEN_PROPERTIES", "")

settings.register_profile(
    "pvegen", deadline=None, database=None, derandomize=WAY != "search", suppress_health_check=list(HealthCheck)
)
settings.load_profile("pvegen")


def examples(few: int, many: int = 0) -> settings:
    """Tries FEW examples; MANY, or ten times as many, where more are asked for."""
    return settings(settings.get_profile("pvegen"), max_examples=(many or 10 * few) if WAY else few)
