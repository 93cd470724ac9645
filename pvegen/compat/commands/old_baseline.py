"""Lets `pvegen diff` compare a description with a build of pvegen 0.1 or 0.2."""

from pvegen.comparison.baseline import Baseline
from pvegen.compat.comparison.defaults import drop_legacy_defaults
from pvegen.describe.derivation.views import View


def adapt_old_baseline(baseline: Baseline, now: View) -> Baseline:
    """Returns the baseline without the defaults that those releases have recorded. A later one is unchanged."""
    if baseline.view is None or baseline.code is None or not baseline.code.version.startswith(("0.1.", "0.2.")):
        return baseline
    return baseline._replace(view=drop_legacy_defaults(baseline.view, now), plans=())
