"""Media that earlier releases have written."""
