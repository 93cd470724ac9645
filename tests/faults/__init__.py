"""Injects faults into a run of a node script. The next run must reach the same state as an undisturbed run."""
