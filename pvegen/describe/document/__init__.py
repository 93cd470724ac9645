"""The TOML text of a description, and the position of each key in it."""
