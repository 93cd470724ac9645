"""The option names in Proxmox VE's API schema, for the objects that a description can have."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from pvegen.pve.collections import load_cluster_object_kinds

FIXTURES = Path(__file__).parents[1] / "fixtures" / "api-schema"

# Prints the parameters of each POST and PUT call, and the options of each type of a section file.
DUMP = r"""
use strict; use JSON; use PVE::API2;
my %found;
sub summarize {
    my ($schema, $prefix) = @_;
    my %options = map { summarize($_, $prefix) } map { @{ $schema->{$_} || [] } } qw(allOf oneOf);
    while (my ($name, $option) = each %{ $schema->{properties} || {} }) {
        my $format = $option->{format} // "";
        $format = PVE::JSONSchema::get_format($format) if !ref $format;
        %options = (%options, ref $format eq "HASH" && $option->{type} eq "string"
            ? summarize({ properties => $format }, "$prefix$name.")
            : ("$prefix$name" => [sort map { "$_" } @{ $option->{enum} || [] }]));
    }
    return %options;
}
sub walk {
    for my $entry (@{ $_[0] || [] }) {
        $found{"$_ $entry->{path}"} = { summarize($entry->{info}{$_}{parameters}, "") }
            for grep { $entry->{info}{$_} } qw(POST PUT);
        walk($entry->{children});
    }
}
walk(PVE::RESTHandler::api_dump("PVE::API2"));
$found{$_} = $_->private->{options} for @ARGV;
print encode_json(\%found);
"""
PLUGINS = {
    "storage": "PVE::Storage::Plugin", "realm": "PVE::Auth::Plugin", "metrics.server": "PVE::Status::Plugin",
    "sdn.zone": "PVE::Network::SDN::Zones::Plugin", "sdn.controller": "PVE::Network::SDN::Controllers::Plugin",
    "sdn.ipam": "PVE::Network::SDN::Ipams::Plugin", "sdn.dns": "PVE::Network::SDN::Dns::Plugin",
}  # fmt: skip
# For each table, the API paths. The calls on an object below such a path count too.
PATHS = {
    "storage": ["/storage"], "realm": ["/access/domains", "/cluster/jobs/realm-sync"], "user": ["/access/users"],
    "group": ["/access/groups"], "role": ["/access/roles"], "token": ["/access/users/{userid}/token"],
    "pool": ["/pools"], "acl": ["/access/acl"], "backup": ["/cluster/backup"], "datacenter": ["/cluster/options"],
    "acme.account": ["/cluster/acme/account"], "ceph": ["/nodes/{node}/ceph/init"],
    "ceph.pool": ["/nodes/{node}/ceph/pool"], "ceph.fs": ["/nodes/{node}/ceph/fs"],
    **{f"node.{kind}": [f"/nodes/{{node}}/disks/{kind}"] for kind in ("zfs", "lvmthin", "directory")},
    "node.osd": ["/nodes/{node}/ceph/osd"],
    **{name: [collection.path] for name, collection in load_cluster_object_kinds().items()},
}  # fmt: skip
# These control a call, and are not stored.
_CALL_PARAMETERS = {"digest", "delete", "lock-token"}


def reduce_dump(dump: dict[str, Any]) -> dict[str, Any]:
    """Returns the content of a fixture for the output of DUMP.

    Each table has its options with their choices. Each of its types has the names of its options, with "!" after
    those that cannot be changed.
    """
    tables: dict[str, Any] = {}
    for table, paths in PATHS.items():
        options: dict[str, list[str]] = {}
        for call in sorted(dump):
            path = call.partition(" ")[2]
            if path in paths or (path.endswith("}") and path.rpartition("/")[0] in paths):
                options |= dump[call]
        ignored = _CALL_PARAMETERS | ({"node"} if paths[0].startswith("/nodes/") else set())
        tables[table] = {"options": {name: "|".join(options[name]) for name in options.keys() - ignored}}
        if table in PLUGINS:
            tables[table]["types"] = {
                kind: " ".join(name + "!" * bool(flags.get("fixed")) for name, flags in sorted(names.items()))
                for kind, names in dump[PLUGINS[table]].items()
            }
    return tables


def format_fixture(tables: dict[str, Any]) -> str:
    return json.dumps(tables, indent=1, sort_keys=True) + "\n"


def load_fixture(target: str) -> dict[str, Any]:
    return json.loads((FIXTURES / f"{target}.json").read_text("utf-8"))
