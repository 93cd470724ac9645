"""`make coverage`: lists the shell commands and Python branches that no test has executed."""
