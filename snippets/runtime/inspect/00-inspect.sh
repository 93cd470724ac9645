# ---------------------------------------------------------------------------
# The eyes: code that looks, compares and speaks. It writes to no file itself: what is to change is asked of a hand.
