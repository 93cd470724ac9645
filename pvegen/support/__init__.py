"""General helpers that know nothing about descriptions or scripts: caching, git, and text."""
