"""Runs the scripts of earlier releases over ssh."""
