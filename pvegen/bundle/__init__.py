"""The bundle: all that is carried to the nodes of one cluster in one file, a tar or an ISO image, and its signature."""

from __future__ import annotations

from functools import partial

from pvegen import catalogue

told, refused = partial(catalogue.format_message, "bundle"), partial(catalogue.make_user_error, "bundle")
"""A message by its name, with its facts by theirs; and the exception with it."""
