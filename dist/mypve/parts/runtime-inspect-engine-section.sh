# ---------------------------------------------------------------------------
# The read-only functions gather state, compare it and print the results. They write no files themselves: every change
# is delegated to a state-changing function.
# INSPECT

