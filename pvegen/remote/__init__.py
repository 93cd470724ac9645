"""Built scripts on their nodes, over the desk's own ssh."""

from __future__ import annotations

from functools import partial

from pvegen import catalogue

run_message, run_error = partial(catalogue.format_message, "run"), partial(catalogue.make_user_error, "run")
"""A message by its name, with its facts by theirs; and the exception with it."""
