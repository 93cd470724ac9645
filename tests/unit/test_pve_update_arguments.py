"""What node scripts ask PVE's commands for, where a thing that is there differs: what PVE does with it is in its source."""

from __future__ import annotations

from pathlib import Path

import pve_values

HEAD = """format = 1
[cluster]
name = "mypve"
target = "pve-9"
domain = "example.org"
[network]
gateway = "10.0.0.1"
nic = "eth0"
[[node]]
name = "pve1"
address = "10.0.0.11/24"
[[storage]]
id = "data"
type = "dir"
path = "/srv/data"
"""


def asked(folder: Path, thing: str, words: str, pve: str = "9.0.3") -> list[str]:
    """The options that PVE would get."""
    lines = [
        pve_values.look_at(folder),
        f"thing={thing} thing_create= pve_version={pve}",
        f'thing_is {words} || echo "$thing_differs"',
    ]
    return [line for line in pve_values.said(pve_values.functions(HEAD), lines) if line.startswith("--")]


def test_a_rule_comes_into_force_again(tmp_path: Path) -> None:
    """PVE::API2::HA::Rules, update_rule: `delete $param->{disable} if !$param->{disable}`, and what is there stays."""
    (tmp_path / "ha").mkdir()
    text = "resource-affinity: apart\n\taffinity negative\n\tresources vm:100,vm:101\n\tdisable 1\n"
    (tmp_path / "ha" / "rules.cfg").write_text(text, "utf-8")
    assert asked(tmp_path, "ha/rules.cfg/apart", "type=resource-affinity -- disable=0") == ["--delete disable"]
    assert asked(tmp_path, "ha/rules.cfg/new", "type=resource-affinity -- disable=0") == ["--disable 0"]


def test_headers_that_may_be_secret_are_no_words_of_a_command(tmp_path: Path) -> None:
    """PVE::API2::Cluster::MetricServer, update, wants the server and its port at each change, and keeps all else."""
    text = "opentelemetry: otel\n\tserver 10.0.0.7\n\tport 4318\n\totel-headers eyJrZXkiOiJzM2NyZXQifQ==\n\totel-timeout 5\n"
    (tmp_path / "status.cfg").write_text(text, "utf-8")
    found = asked(tmp_path, "status.cfg/otel", "type=opentelemetry -- whole server=10.0.0.8 port=4318")
    assert found == ["--server 10.0.0.8", "--port 4318", "--otel-timeout 5"]


def test_jobs_from_before_pve_7_1_are_told(tmp_path: Path) -> None:
    """They go on beside those with names: /etc/cron.d/vzdump leads to their file (PVE::Cluster::Setup, gen_pve_vzdump_symlink)."""
    (tmp_path / "jobs.cfg").write_text("vzdump: nightly\n\tschedule 21:00\n", "utf-8")
    lines = ("# cluster wide vzdump cron schedule", 'PATH="/usr/sbin:/usr/bin:/sbin:/bin"', "",
             "0 21 * * *           root vzdump --quiet 1 --all 1", "0 3 * * *           root #vzdump 100 --quiet 1")  # fmt: skip
    (tmp_path / "vzdump.cron").write_text("\n".join(lines) + "\n", "utf-8")
    shell = pve_values.functions(HEAD)
    there = pve_values.said(shell, [pve_values.look_at(tmp_path), "cluster_values job"])
    assert there == [
        "job/vzdump.cron:4 type vzdump",
        "job/nightly type vzdump",
        "job/nightly schedule-as-written 21:00",
        "job/nightly schedule 21:00",
    ]


def test_a_priority_of_0_is_none() -> None:
    """PVE::HA::Rules::NodeAffinity, encode_plugin_value, writes the node alone."""
    rule = '[[ha.resource]]\nsid = "vm:100"\n[[ha.rule]]\nrule = "first"\ntype = "node-affinity"\nresources = ["vm:100"]\nnodes = ["pve1:0"]\n'
    (_, thing) = pve_values.steps(HEAD + rule)["ha"]["things"]
    assert "nodes=pve1" in thing["words"]


def test_what_pve_9_passes_over_does_not_hold(tmp_path: Path) -> None:
    """libpve-storage-perl 9.0 has dropped `maxfiles` (convert_maxfiles_to_prune_backups of PVE::Storage before): all backups stay."""
    (tmp_path / "storage.cfg").write_text("nfs: old\n\tserver 10.0.0.9\n\tmaxfiles 3\n", "utf-8")
    words = "type=nfs -- prune-backups+=keep-last=3"
    assert asked(tmp_path, "storage/old", words, "8.4.1") == []
    assert asked(tmp_path, "storage/old", words) == ["--prune-backups keep-last=3"]
    # All of them stay in any case.
    (tmp_path / "storage.cfg").write_text("nfs: old\n\tserver 10.0.0.9\n\tmaxfiles 0\n", "utf-8")
    assert asked(tmp_path, "storage/old", "type=nfs -- prune-backups=keep-all=1") == []
