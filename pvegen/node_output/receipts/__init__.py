"""Parses the receipts of node scripts as untrusted input, and combines them into one summary of the cluster."""
