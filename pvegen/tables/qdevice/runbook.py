"""The runbooks' data for [qdevice]."""

from collections.abc import Sequence
from typing import Any

from pvegen.describe.derivation.views import View
from pvegen.script import Script
from pvegen.tables.qdevice.plan import plan_qdevice_step
from pvegen.tables.runbook_parts import Port, RunbookParts

_PORTS = {"device": "tcp 5403", "device_setup": "tcp 22"}


def _list_ports(view: View) -> list[Port]:
    device = plan_qdevice_step(view)
    return (
        [
            Port(direction="out", purpose=purpose, ports=ports, to=str(device["address"]))
            for purpose, ports in _PORTS.items()
        ]
        if device
        else []
    )


def _build_values(view: View, scripts: Sequence[Script]) -> dict[str, Any]:
    return {"device": plan_qdevice_step(view)}


PARTS = RunbookParts(list_ports=_list_ports, build_values=_build_values)
