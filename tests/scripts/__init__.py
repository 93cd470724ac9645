"""Tests that run node scripts in sandboxes: in every shell, against the wiki's commands and known hazards, and
manually.
"""
