"""The risk of the keys that only change how an object is shown, in whichever table they are."""

from pvegen.script.risks import Risk
from pvegen.tables.edit import ChangedStep, Edit

_LABEL_KEYS = ("comment", "description", "firstname", "lastname", "notes_template", "author", "language", "keyboard")
_LABEL_PREFIXES = ("tag_style_", "location_")
# The risks that a step has for any change. Others, such as a removal or a network reload, happen for a label too.
_TABLE_RISKS = (
    Risk.CLUSTER_WIDE,
    Risk.AFFECTS_GUESTS,
    Risk.ACCESS,
    Risk.ACCOUNTS,
    Risk.FIREWALL,
    Risk.NOTIFICATIONS,
)


def correct_label_steps(edit: Edit, steps: list[ChangedStep]) -> list[ChangedStep]:
    """Returns the steps, which are harmless if the edit changes only a comment or a similar key."""
    key = str(edit.path[-1])
    if key not in _LABEL_KEYS and not key.startswith(_LABEL_PREFIXES):
        return steps
    return [step._replace(risk=Risk.HARMLESS) if step.risk in _TABLE_RISKS else step for step in steps]
