"""Writes descriptions and their JSON Schema."""
