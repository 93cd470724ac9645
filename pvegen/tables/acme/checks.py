"""Checks of ACME accounts and of each node's ACME domains. DNS plugins are checked as a collection."""

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import NodeView
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference
from pvegen.pve import acme
from pvegen.tables.acme.derivation import list_acme_domains


def check_acme(context: CheckContext) -> None:
    """Checks the accounts, and that each node's domains are within the limits of Proxmox VE."""
    _check_accounts(context)
    for number, plugin in enumerate(context.description.acme.plugin):
        if plugin.id == acme.STANDALONE:
            context.report("reserved_acme_plugin_id", ("acme", "plugin", number, "id"))
        _check_dns_api(context, ("acme", "plugin", number, "api"), plugin.api)
    for node in context.view.nodes:
        has_supported_domains = _check_node_support(context, node)
        if has_supported_domains:
            _check_node_domains(context, node)
            _check_node_references(context, node)


def _check_dns_api(context: CheckContext, path: Path, name: str) -> None:
    if name in acme.DNS_APIS or not context.is_valid(path):
        return
    normalized = name.lower().replace("-", "_").removeprefix("dns_")
    suggestion = acme.DNS_API_OF_PROVIDER.get(normalized, normalized)
    if suggestion in acme.DNS_APIS:
        context.report("synonym_of_dns_api", path, value=name, right=suggestion)
    else:
        context.report("unknown_dns_api", path, value=name)


def _check_accounts(context: CheckContext) -> None:
    for number, account in enumerate(context.description.acme.account):
        path = ("acme", "account", number)
        missing = [key for key in ("directory", "contact") if not getattr(account, key)]
        if context.target_lacks_feature(acme.SINCE):
            context.report("target_lacks_option", path, underline="key", key="[[acme.account]]", since=acme.SINCE)
        elif missing and context.is_valid(*((*path, key) for key in ("name", *missing))):
            context.report("acme_account_cannot_be_registered", (*path, "name"), value=account.name, keys=missing)


def _check_node_support(context: CheckContext, node: NodeView) -> bool:
    """Returns whether the node has ACME domains that the target supports. Reports all other ACME settings."""
    path: Path = (*node.path, "acme")
    is_stated = bool(node.node.acme.list_explicit_keys())
    if is_stated and context.target_lacks_feature(acme.SINCE):
        context.report("target_lacks_option", path, underline="key", key="[node.acme]", since=acme.SINCE)
    elif node.node.acmedomain and context.target_lacks_feature(acme.PLUGINS_SINCE):
        path = (*node.path, "acmedomain", 0)
        context.report(
            "target_lacks_option", path, underline="key", key="[[node.acmedomain]]", since=acme.PLUGINS_SINCE
        )
    elif list_acme_domains(node.node):
        return True
    elif is_stated and context.is_valid((*path, "domains"), (*node.path, "acmedomain")):
        context.report("acme_without_domain", path, underline="key", node=node.name)
    return False


def _list_domain_paths(node: NodeView) -> list[Path]:
    """Returns the path of each domain that list_acme_domains returns."""
    return [
        *((*node.path, "acme", "domains", number) for number in range(len(node.node.acme.domains))),
        *((*node.path, "acmedomain", number, "domain") for number in range(len(node.node.acmedomain))),
    ]


def _check_node_domains(context: CheckContext, node: NodeView) -> None:
    paths = _list_domain_paths(node)
    seen: dict[str, Path] = {}
    for path, domain in zip(paths, list_acme_domains(node.node), strict=True):
        if context.is_valid(path):
            context.check_unique(seen, domain, path, "duplicate_acme_domain")

    if len(node.node.acmedomain) > acme.MAX_DOMAIN_ENTRIES:
        path = (*node.path, "acmedomain", acme.MAX_DOMAIN_ENTRIES)
        context.report("too_many_acme_domains", path, underline="key", node=node.name, limit=acme.MAX_DOMAIN_ENTRIES)
    if node.node.fingerprint and node.node.acme.should_order and context.is_valid((*node.path, "fingerprint")):
        context.report("fingerprint_with_acme", (*node.path, "fingerprint"), underline="key", node=node.name)
    if node.node.custom_certificate:
        context.report(
            "custom_certificate_with_acme",
            (*node.path, "custom_certificate"),
            node=node.name,
            first=LineReference(paths[0]),
        )


def _check_node_references(context: CheckContext, node: NodeView) -> None:
    """Warns about an account or plugin that is not described, and reports an alias without a DNS plugin."""
    described = context.description.acme
    account, path = node.node.acme.account_name, (*node.path, "acme", "account")
    if context.is_valid(path) and account not in {other.name for other in described.account}:
        place = path if context.is_written(path) else _list_domain_paths(node)[0]
        context.report(
            "reference_to_undescribed_object", place, value=f"The ACME account {account}", table="acme.account", hint=""
        )

    for number, entry in enumerate(node.node.acmedomain):
        here: Path = (*node.path, "acmedomain", number)
        if not context.is_valid((*here, "plugin")):
            continue
        if entry.plugin == acme.STANDALONE and entry.alias:
            context.report("acme_alias_without_plugin", (*here, "alias"))
        elif entry.plugin not in {acme.STANDALONE, *(plugin.id for plugin in described.plugin)}:
            context.report_undescribed_object((*here, "plugin"), "acme.plugin", entry.plugin)
