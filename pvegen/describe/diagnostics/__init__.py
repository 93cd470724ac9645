"""Turns errors in a description into reports with a location and a hint."""
