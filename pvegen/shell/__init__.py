"""Renders shell scripts from snippets, quotes their data, and checks them with ShellCheck."""
