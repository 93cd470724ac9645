"""Checks the keys of [bundle], and that the target can verify their signatures."""

from pvegen.describe.checks.context import CheckContext
from pvegen.tables.accounts.checks import check_public_keys


def check_signers(context: CheckContext) -> None:
    """Check `bundle.signers`."""
    signers = context.description.bundle.signers
    check_public_keys(context, ("bundle", "signers"), signers)
    if signers and context.target and not context.target.ssh["signatures"]:
        context.report("signatures_unsupported", ("bundle", "signers"), underline="key")
