"""The possible effects of a change on a running node. Their texts are the messages risk_NAME of [review]."""

from __future__ import annotations

from functools import cache

from pvegen.shell.steps import Risk, load_step_metadata

# The risks that several steps have. Any other one is declared by its step, in NAME.step.toml.
_GENERAL_RISKS = {
    "none": Risk(0, "grey"),
    "harmless": Risk(10, "green"),
    "left": Risk(20),
    "service": Risk(60),
    "shared": Risk(70),
    "guests": Risk(100),
    "access": Risk(115, "bold yellow"),
    "login": Risk(140, "bold yellow"),
    "joining": Risk(150),
    "joins": Risk(247, "red"),
    "prunes_backups": Risk(248, "red"),
    "link": Risk(250, "red"),
    "member": Risk(290, "red"),
    "leaves": Risk(295, "red"),
    "renamed": Risk(300, "red"),
    "remade": Risk(310, "red"),
    "upgraded": Risk(320),
    "refused": Risk(330, "red"),
}


@cache
def load_risks() -> dict[str, Risk]:
    """Returns all risks by name, from the lowest to the highest."""
    declared = [*_GENERAL_RISKS.items(), *(risk for step in load_step_metadata().values() for risk in step.risks)]
    return dict(sorted(declared, key=lambda risk: risk[1].rank))


def get_rank(risk: str) -> int:
    """Returns a number that is greater for a higher risk."""
    return load_risks()[risk].rank
