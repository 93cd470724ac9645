"""Contract tests that need booted lab nodes."""
