"""Checks the rules that involve several keys of a description, with one module for each topic.

This package has those of the network and the membership. The others belong to their tables.
"""
