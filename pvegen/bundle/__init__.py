"""Bundles: all files for the nodes of one cluster in one tar archive or ISO image, with a signature."""

from functools import partial

from pvegen.messages import catalogue

format_bundle_message, make_bundle_error = (
    partial(catalogue.format_message, "bundle"),
    partial(catalogue.make_user_error, "bundle"),
)
"""Format a message from bundle.toml, and create a UserError with such a message."""
