"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner, Secrets
from pvegen.tables.diff_rules import DiffRules
from pvegen.tables.files import (
    checks,
    content_checks,
    diff,
    placeholder_checks,
    plan,
    reader_checks,
    risks,
    user_directories,
    value_checks,
)

DECLARATION = Declaration(
    checks=(
        checks.check_files,
        content_checks.check_contents,
        placeholder_checks.check_placeholders,
        reader_checks.check_files_are_read,
        user_directories.check_user_directories,
        value_checks.check_secret_values,
    ),
    planners=(
        Planner("apt", plan.plan_apt_files),
        Planner("host", plan.plan_files),
    ),
    secrets=Secrets("files", plan.list_file_secrets),
    assess_risk=risks.assess,
    diff=DiffRules(format_lines=diff.format_lines, list_secrets=diff.list_secrets),
)
