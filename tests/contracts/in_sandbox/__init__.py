"""Contract tests whose mock needs only a sandbox."""
