"""The text of a TOML file, and the position of each key in it."""
