"""Built folders of earlier releases."""
