"""The [packages] table, its repositories, and its counterpart in a node."""

from typing import Any

from pvegen.describe.model import kinds, kinds_cluster
from pvegen.describe.model.declarations import Table, declare_table_array, declare_toml_key
from pvegen.describe.model.kinds import ListOf, make_regex_value_type
from pvegen.describe.model.node_scope import declare_nodes_key
from pvegen.describe.model.source_file import SOURCE_FILE, SourceFile

_FILES = "`/etc/apt/sources.list.d/pvegen-"
_REPOSITORY_FILE = _FILES + "repository-<name>.list` or `.sources`"
# Debian's names, and ALT's with capitals and underscores. To APT, a final "-" would mean a removal.
_PACKAGE = make_regex_value_type(
    "package name", "[A-Za-z0-9][A-Za-z0-9+._-]*[A-Za-z0-9+]", error_name="invalid_package_name", max_length=100
)
_WORD = "[A-Za-z0-9][A-Za-z0-9_.+-]*"
_COMPONENT = make_regex_value_type(
    "APT component",
    f"{_WORD}(?:/{_WORD})*",
    error_name="invalid_apt_suite_or_component",
    max_length=100,
    what="component",
)
_SUITE = make_regex_value_type(
    "APT suite",
    f"{_WORD}(?:/{_WORD})*/?|[.]?/",
    error_name="invalid_apt_suite_or_component",
    max_length=100,
    what="suite",
)
_NAME = make_regex_value_type(
    "repository name", "[a-z0-9][a-z0-9_-]*", error_name="invalid_repository_name", max_length=50
)


class Repository(Table):
    """A further APT repository, such as a vendor's. Deleting the entry removes it from the nodes; its packages stay."""

    name: str = declare_toml_key(_NAME, "A name for its files.", applied_to=_REPOSITORY_FILE, example='"vendor"')
    url: str = declare_toml_key(
        kinds_cluster.MIRROR,
        "The repository's URL.",
        applied_to=_REPOSITORY_FILE,
        example='"https://packages.example.org/debian"',
    )
    suites: tuple[str, ...] = declare_toml_key(
        ListOf(_SUITE, at_least=1),
        'Its suites. A flat repository has a path that ends in a slash, such as "./", and no components.',
        applied_to=_REPOSITORY_FILE,
        example='["stable"]',
        default=(),
        derived="the target's release, such as `trixie`; on ALT, `x86_64` and `noarch`",
    )
    components: tuple[str, ...] = declare_toml_key(
        ListOf(_COMPONENT, at_least=1),
        "Its components.",
        applied_to=_REPOSITORY_FILE,
        example='["main"]',
        default=(),
        derived="`main`; on ALT, `classic`",
    )
    key: SourceFile | None = declare_toml_key(
        SOURCE_FILE,
        "The file with its public OpenPGP key, binary or ASCII-armored, in the description's folder. Required on "
        "Debian. APT trusts the key for this repository only.",
        applied_to="`/etc/apt/keyrings/pvegen-repository-<name>.asc`, which `Signed-By` names",
        example='"files/vendor.asc"',
        default=None,
    )
    signer: str | None = declare_toml_key(
        _NAME,
        "The name of its signing key in `/etc/apt/vendors.list.d`. Required on ALT, whose APT has no `Signed-By`.",
        applied_to=_FILES + "repository-<name>.list`",
        example='"p11"',
        default=None,
    )
    nodes: tuple[str, ...] = declare_nodes_key()


class NodePackages(Table):
    """One node's packages and components. They add to those of `[packages]`, and win in a conflict."""

    install: tuple[str, ...] = declare_toml_key(
        ListOf(_PACKAGE),
        "Packages that must be installed, by their exact names. Recommended packages are not added, and installed "
        "ones are not updated. A package stays if its name is deleted here.",
        applied_to="`apt-get install`",
        example='["sudo", "prometheus-node-exporter"]',
        default=(),
        derived="none",
    )
    remove: tuple[str, ...] = declare_toml_key(
        ListOf(_PACKAGE),
        "Packages that must not be installed. Their configuration files stay. No other package is removed, so also "
        "name those that depend on these, or that conflict with `install`.",
        applied_to="`apt-get remove`",
        example='["os-prober"]',
        default=(),
        derived="none",
    )
    components: tuple[str, ...] = declare_toml_key(
        ListOf(_COMPONENT),
        "Further components of the base system, from the mirror that the node uses.",
        applied_to=_FILES + "components.list` or `.sources`",
        example='["contrib", "non-free"]',
        default=(),
        derived="none",
    )
    backports: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether to add Debian's backports, from the mirror that the node uses. APT takes a package from there only "
        "if the release lacks it, or an APT pin says so.",
        applied_to=_FILES + "components.list` or `.sources`",
        example="true",
        default=None,
        derived="not added",
    )


_SHARED_KEYS: dict[str, Any] = NodePackages.KEYS


def _declare_mirror_key(kind: str) -> Any:
    return declare_toml_key(
        SOURCE_FILE,
        f"The file with the public OpenPGP key of a mirror for `{kind}` that you sign yourself. APT trusts it only for "
        "that mirror, and for its copy on a medium.",
        applied_to=f"`/etc/apt/keyrings/pvegen-{kind}.asc`, which `Signed-By` names",
        example='"files/mirror.asc"',
        default=None,
        derived="the vendor's keys",
    )


class Packages(Table):
    """Packages and APT repositories. `proxmox`, `ceph`, `system` and `security` disable other entries of their kind."""

    install: tuple[str, ...] = _SHARED_KEYS["install"]
    remove: tuple[str, ...] = _SHARED_KEYS["remove"]
    proxmox: kinds_cluster.PackageRepository | None = declare_toml_key(
        kinds_cluster.SOURCE,
        'The Proxmox VE repository: "enterprise", "no-subscription", or the URL of a mirror or a mounted medium '
        "(`file:///...`). Add the component after the URL unless it is `pve-no-subscription`.",
        applied_to=_FILES + "proxmox.list` or `.sources`",
        example='"no-subscription"',
        default=None,
        unmanaged=True,
    )
    proxmox_key: SourceFile | None = declare_toml_key(
        SOURCE_FILE,
        "The file with that repository's public OpenPGP key, in the description's folder. Only a mirror can have other "
        'keys than Proxmox\'s. If `proxmox` is "no-subscription" or a mirror, it also allows `pvegen apply` to install '
        "Proxmox VE on nodes with plain Debian 13.",
        applied_to="for a mirror, `/etc/apt/keyrings/pvegen-proxmox.asc`, which `Signed-By` names; `install_pve.sh`, "
        "and from there `/usr/share/keyrings/proxmox-archive-keyring.gpg`",
        example='"files/proxmox-archive-keyring-trixie.gpg"',
        default=None,
        derived="Proxmox's keys, and no installation",
    )
    ceph: kinds_cluster.PackageRepository | None = declare_toml_key(
        kinds_cluster.SOURCE,
        'The Ceph repository, in the same format as `proxmox`. "enterprise" and "no-subscription" need `ceph_release`.',
        applied_to=_FILES + "ceph.list` or `.sources`",
        example='"http://10.0.0.9/debian/ceph-tentacle"',
        default=None,
        unmanaged=True,
    )
    ceph_key: SourceFile | None = _declare_mirror_key("ceph")
    ceph_release: str | None = declare_toml_key(
        kinds_cluster.CEPH_RELEASE,
        "The Ceph release that the cluster runs or will run.",
        applied_to=_FILES + "ceph.list` or `.sources`",
        example='"tentacle"',
        default=None,
    )
    system: str | None = declare_toml_key(
        kinds_cluster.MIRROR,
        "The mirror or medium for the base system: Debian, or the ALT branch.",
        applied_to=_FILES + "system.list` or `.sources`",
        example='"http://10.0.0.9/debian"',
        default=None,
        unmanaged=True,
    )
    system_key: SourceFile | None = _declare_mirror_key("system")
    security: str | None = declare_toml_key(
        kinds_cluster.MIRROR,
        "The mirror or medium for Debian's security updates.",
        applied_to=_FILES + "security.list` or `.sources`",
        example='"http://10.0.0.9/debian-security"',
        default=None,
        unmanaged=True,
    )
    security_key: SourceFile | None = _declare_mirror_key("security")
    components: tuple[str, ...] = _SHARED_KEYS["components"]
    backports: bool | None = _SHARED_KEYS["backports"]
    repository: tuple[Repository, ...] = declare_table_array(Repository, "Further APT repositories.")
