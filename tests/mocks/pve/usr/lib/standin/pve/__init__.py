"""Mocks of corosync, pmxcfs, pvecm and pveproxy, with which sandboxes form a cluster over a real network."""

import atexit
import gc

# Most mocks end within a tenth of a second, and would spend much of it on garbage collection during imports and at exit.
gc.set_threshold(100_000)
atexit.register(gc.freeze)
