"""Analyses the effects of a description change, and traces script lines back to their sources."""
