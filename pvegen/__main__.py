"""The entry point of `pvegen` and `python -m pvegen`.

The rest of the package is imported inside `main`, so that Ctrl-C during start-up prints no traceback.
"""

import gc
import sys


def main() -> None:
    """Runs the command line and exits the process."""
    # The process is short-lived, so frequent garbage collection would cost more than it saves.
    gc.set_threshold(100_000)
    try:
        from pvegen import main as command

        command.main()
    except KeyboardInterrupt:
        print("pvegen: interrupted", file=sys.stderr)
        sys.exit(130)


if __name__ == "__main__":
    main()
