#!/usr/bin/python3 -IS
"""Starts the mock from tests/lab/guestmock that has the name by which this file is called."""

import os
import sys

sys.path.insert(0, "/usr/lib/standin")


def run_mock(name: str, words: list[str]) -> None:
    from guestmock import api, guest_cli, ha_cli

    if name == "pve-ha-crm":
        from guestmock.ha_crm import ClusterResourceManager

        ClusterResourceManager().run()
    elif name == "pve-ha-lrm":
        from guestmock.ha_lrm import LocalResourceManager

        LocalResourceManager().run()
    elif name == "startall":
        guest_cli.start_at_boot()
    elif name == "ha-manager":
        ha_cli.main(words)
    elif name == "pvesh":
        api.main(words)
    else:
        guest_cli.main("vm" if name == "qm" else "ct", words)


def main() -> int:
    from guestmock.cluster import Failure

    try:
        run_mock(os.path.basename(sys.argv[0]), sys.argv[1:])
        sys.stdout.flush()
    except Failure as failure:
        sys.stdout.flush()
        print(failure, file=sys.stderr)
        return failure.status
    except BrokenPipeError:
        # Perl's message at exit (perl.c: perl_destruct).
        print("Unable to flush stdout: Broken pipe", file=sys.stderr, flush=True)
        os._exit(1)
    return 0


sys.exit(main())
