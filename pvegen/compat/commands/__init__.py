"""The commands' handling of builds from earlier releases."""
