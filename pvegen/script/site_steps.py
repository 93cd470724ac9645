"""The interface between a node script and the steps that a description adds with [[step]]."""

STEP_PREFIX = "site-"
"""The start of their names in a script. No built-in step has it."""
SNIPPET = "site"
"""The template that renders all of them."""

DOCUMENTED_FUNCTIONS = (
    "want_state",
    "need",
    "need_packages",
    "works",
    "want_file",
    "want_block",
    "want_setting",
    "on_change",
    "settle",
    "expect",
    "leave_to_people",
    "want_sdn_running",
)
"""The shell functions that they may call. All others are internal, and may change in any release."""
PLAN_PREFIXES = ("irreversible", "conditionally")
"""These functions precede a documented one, and mark its changes in the plan."""
