"""Target files that sites have written for earlier releases."""
