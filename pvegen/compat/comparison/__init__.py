"""Makes the descriptions that earlier releases recorded comparable with current ones."""
