"""The tables and keys of a description, and the values that they accept."""
