"""The fixtures that create sandboxes. Every test that needs one has the marker `sandbox`."""

from .fixtures import eventually, make_sandbox, make_shared

__all__ = ["eventually", "make_sandbox", "make_shared"]
