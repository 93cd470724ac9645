"""Reads a description file and converts its TOML data to the model."""
