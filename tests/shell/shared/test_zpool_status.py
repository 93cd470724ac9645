"""The reader of `zpool status`, in each awk."""

from __future__ import annotations

import pytest
from helpers.awk_support import AWKS, run_awk


@pytest.mark.parametrize("awk", AWKS)
def test_only_data_devices_are_read_from_zpool_status(awk: str) -> None:
    rows = (
        "NAME STATE", "logs DEGRADED", "  /dev/sda1 ONLINE", "  mirror-1 DEGRADED", "    spare-0 DEGRADED",
        "      1234 UNAVAIL 0 0 0 was /dev/sdb1", "      /dev/sdc1 ONLINE", "    /dev/sdd1 ONLINE", "  /dev/x-1 ONLINE",
        "logs", "  /dev/sde1 ONLINE", "spares", "  /dev/sdc1 INUSE",
    )  # fmt: skip
    status = "  pool: logs\nstatus: A\n\tlong text.\nconfig:\n\n" + "".join(f"\t{row}\n" for row in rows)
    assert run_awk(["disks/vdevs"], stdin=status + "\nerrors: 1 data error\n\t  /tank/file\n", awk=awk).splitlines() == [
        "single-0 /dev/sda1", "mirror-1 /dev/sdb1", "mirror-1 /dev/sdd1", "single-1 /dev/x-1",
    ]  # fmt: skip


def format_status(*rows: str, errors: str = "No known data errors") -> str:
    table = "".join(f"\t{row}\n" for row in ("NAME STATE", "tank ONLINE", *rows))
    return f"  pool: tank\nconfig:\n\n{table}\nerrors: {errors}\n"


@pytest.mark.parametrize("awk", AWKS)
def test_a_substitute_is_not_a_further_disk_of_its_vdev(awk: str) -> None:
    status = format_status(
        "  spare-0 ONLINE", "    /dev/a ONLINE", "    /dev/x ONLINE",
        "  mirror-1 ONLINE",
        "    spare-0 ONLINE", "      replacing-0 ONLINE", "        /dev/b ONLINE", "        /dev/n ONLINE", "      /dev/y ONLINE",
        "    replacing-1 ONLINE", "      /dev/c ONLINE", "      /dev/m ONLINE",
        "    /dev/d ONLINE",
    )  # fmt: skip
    assert run_awk(["disks/vdevs"], stdin=status, awk=awk).splitlines() == [
        "single-0 /dev/a", "mirror-1 /dev/b", "mirror-1 /dev/c", "mirror-1 /dev/d",
    ]  # fmt: skip


@pytest.mark.parametrize("awk", AWKS)
def test_each_device_is_listed_with_its_class(awk: str) -> None:
    status = format_status(
        "  spare-0 ONLINE", "    /dev/a FAULTED", "    /dev/x ONLINE",
        "special\t", "  mirror-1 ONLINE", "    /dev/b ONLINE", "    77 UNAVAIL 0 0 0 was /dev/c",
        "logs\t", "  /dev/d ONLINE", "cache", "  /dev/e ONLINE", "spares", "  /dev/x INUSE currently in use",
    )  # fmt: skip
    assert run_awk(["disks/vdevs"], stdin=status, variables={"Query": "devices"}, awk=awk).splitlines() == [
        "data single-0 /dev/a FAULTED", "special mirror-1 /dev/b ONLINE", "special mirror-1 /dev/c UNAVAIL",
        "log single-1 /dev/d ONLINE", "cache single-2 /dev/e ONLINE", "spare single-3 /dev/x INUSE",
    ]  # fmt: skip


def test_only_devices_that_do_not_work_are_faults() -> None:
    status = format_status(
        "  mirror-0  DEGRADED 0 0 0", "    /dev/a  ONLINE 0 0 7", "    /dev/b  FAULTED  17 0 1  too many errors",
        "    1234  UNAVAIL 0 0 0  was /dev/c", "spares", "  /dev/d  AVAIL",
    )  # fmt: skip
    assert run_awk(["disks/vdevs"], stdin=status, variables={"Query": "faults"}).splitlines() == [
        "/dev/b FAULTED 17 0 1 too many errors",
        "1234 UNAVAIL 0 0 0 was /dev/c",
    ]
