"""Derives the settings that a description leaves unspecified."""
