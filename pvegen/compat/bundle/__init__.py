"""Bundles of the builds of earlier releases."""
