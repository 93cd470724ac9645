"""Runs the commands on documentation pages, and compares their current output with what the pages show."""
