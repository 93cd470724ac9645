"""From a running cluster to its description: what nodes tell of themselves, and what that comes to."""

from __future__ import annotations

from functools import partial

from pvegen import catalogue

import_message = partial(catalogue.format_message, "import")
"""A message by its name, with its facts by theirs."""
