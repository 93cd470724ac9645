"""The datacenter's token policy and the described API tokens (assert_token_policy in PVE::AccessControl)."""

from typing import Any

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds_cluster import NEVER
from pvegen.pve.options import load_options
from pvegen.pve.unset import list_unset_keys
from pvegen.pve.versions import target_lacks_feature
from pvegen.targets import Target


def check_tokens_fit_policy(context: CheckContext) -> None:
    """Warn about each token that the described policy forbids. It is no error, since an existing token stays valid."""
    if not context.description.token:
        return
    options: Any = context.description.datacenter
    expiry_keys = [key for key in ("token_policy_max_lifetime", "token_policy_require_expiry") if getattr(options, key)]
    for number, token in enumerate(context.description.token):
        here = ("token", number)
        if not context.is_valid(*((*here, key) for key in token.KEYS)):
            continue
        if expiry_keys and token.expire in (None, NEVER):
            context.report(
                "token_without_required_expiry", here, underline="key", value=token.identify(), key=expiry_keys[0]
            )
        if options.token_policy_require_privilege_separation and token.privsep is False:
            context.report("token_without_required_privsep", (*here, "privsep"), value=token.identify())


def format_described_policy(description: Description, target: Target) -> str | None:
    """Return the described parts as a property string, with 0 for an unset one, or None if the target has no policy."""
    options = {key: option for key, option in load_options()["datacenter"].items() if option.name == "token-policy"}
    if all(target_lacks_feature(target, option.since) for option in options.values()):
        return None
    unset = list_unset_keys(description.datacenter)
    values = {one.part: 0 if key in unset else getattr(description.datacenter, key) for key, one in options.items()}
    return ",".join(f"{part}={int(value)}" for part, value in values.items() if value is not None)
