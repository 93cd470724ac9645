"""Reads a cluster description, validates it, and derives the settings of each node.

`load` runs the stages in order: `parsing` (file to model), `derivation` (defaults and interfaces of each node) and
`checks` (rules that involve several keys). `model` declares the tables and keys,
`diagnostics` finds the cause of an error and suggests a fix, and `writing` produces descriptions and their JSON Schema.
"""
