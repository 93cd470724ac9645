"""Mocks of corosync, pmxcfs, pvecm and pveproxy, with which sandboxes form a cluster over a real network."""
