"""Decides which actions and options a node script offers, and which shell functions these need.

An action is a subcommand, such as `apply` in `sh pve1.sh apply`. The decision depends on the script's template values,
which compose/__init__.py sets. For example, "by_api" is true for a node that joins through the API, so its script gets
the option --fingerprint and the shell function option_fingerprint.
"""

from typing import NamedTuple

from pvegen.script import NO_NETWORK, Script


class _Feature(NamedTuple):
    """An optional action or option: its shell function, and the script values of which any one enables it."""

    handler: str
    enabled_by: tuple[str, ...]


# The names are those in the message keys usage.ACTION and usage.option_OPTION.
_ACTIONS = {
    "keys": _Feature("call_keys", ("has_trust",)),
    "fingerprint": _Feature("call_fingerprint", ("fingerprints",)),
    "admit": _Feature("call_admit", ("admits",)),
    "close": _Feature("call_close", ("admits",)),
    "secret": _Feature("call_secret", ("secrets",)),
    "watch": _Feature("call_watch", ("watches",)),
    "copy": _Feature("call_copy", ("has_copies",)),
}
_OPTIONS = {
    "fingerprint": _Feature("option_fingerprint", ("by_api",)),
    "password_fd": _Feature(
        "option_password_fd", ("by_api", "has_accounts", "has_object_secrets", "has_secret_values", "has_subscription")
    ),
    "token_file": _Feature("option_token_file", ("has_object_secrets",)),
    "cert_file": _Feature("option_cert_file", ("has_custom_certificate",)),
    "key_file": _Feature("option_key_file", ("has_custom_certificate",)),
    "data_file": _Feature("option_data_file", ("has_acme_plugins", "has_storage_keys", "has_file_secrets")),
    "secret": _Feature("option_secret", ("secrets",)),
}


def list_actions(script: Script) -> list[str]:
    """Returns the actions that a script's help lists."""
    actions = ["check", "plan", "apply", "verify"]
    if script.values["manager"] != NO_NETWORK or _has_step(script, "firewall"):
        actions.append("confirm")
    return [*actions, "rollback", *_list_enabled(_ACTIONS, script), "steps", "help"]


def list_options(script: Script) -> list[str]:
    """Returns the options that a script's help lists."""
    options = ["ask", "plan", "only", "quiet", "text", "receipt", "overwrite", "back"]
    if script.values["manager"] != NO_NETWORK:
        options += ["within", "confirm", "activate"]
    if script.values["packages_by"] == "dpkg" and _has_step(script, "install"):
        options.append("medium")
    if script.values["creates"] and script.values["is_cluster"]:
        options.append("new")
    return options + [option for option in _list_enabled(_OPTIONS, script) if option != "secret"]


def list_handlers(script: Script) -> list[str]:
    """Returns the shell functions that a script must contain for its optional actions and options."""
    handlers = [_OPTIONS[option].handler for option in _list_enabled(_OPTIONS, script)]
    return handlers + [_ACTIONS[action].handler for action in _list_enabled(_ACTIONS, script)]


def _list_enabled(features: dict[str, _Feature], script: Script) -> list[str]:
    return [name for name, feature in features.items() if any(script.values[key] for key in feature.enabled_by)]


def _has_step(script: Script, name: str) -> bool:
    return any(step.name == name for step in script.steps)
