"""Custom snippets that were written for earlier releases."""
