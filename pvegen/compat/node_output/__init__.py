"""The plans and the TAP output of earlier releases' scripts."""
