"""Code that the tests of several folders share. None of it needs a sandbox."""
