"""Handles signals that the test run inherited as ignored, for example under nohup or in the background of a script."""

import signal

_TERMINAL_SIGNALS = (signal.SIGINT, signal.SIGQUIT, signal.SIGHUP)


def restore_signals_for_children() -> None:
    """Keeps ignoring these signals in this process, but lets child processes start with the defaults, as on a
    terminal.

    An ignored signal stays ignored in child processes, where a shell cannot trap it. A signal with a handler is
    reset.
    """
    for number in _TERMINAL_SIGNALS:
        if signal.getsignal(number) is signal.SIG_IGN:
            signal.signal(number, lambda *_: None)
