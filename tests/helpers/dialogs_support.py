"""The requests that dialogs of the web interface send when they are saved for a field that is not described.

A dialog sends all its fields, in its own spelling. Each request follows the named class in pve-manager's www/manager6,
for the objects of DIALOG_TABLES. Requests can be replayed in any order, and none of them is drift.
"""

from __future__ import annotations

from typing import NamedTuple

DIALOG_TABLES = """
[datacenter]
crs_ha = "basic"
crs_ha_rebalance_on_start = false
tag_style_case_sensitive = false
tag_style_shape = "full"
migration_network = "10.0.0.0/24"

[[storage]]
id = "dialogs"
type = "dir"
path = "/srv/dialogs"
content = ["backup"]
keep_last = 0
keep_daily = 7

[[user]]
name = "dialogs@pve"
expire = "2037-01-31"
needs_password = false

[[backup]]
id = "dialogs"
storage = "dialogs"
schedule = "yearly"
notification_mode = "auto"
repeat_missed = false
keep_last = 0
keep_weekly = 4
"""


class Dialog(NamedTuple):
    """A saved dialog. Afterwards, `file` in /etc/pve has a match for the regular expression `stored`."""

    request: str
    file: str
    stored: str


DIALOGS = {
    # PVE.storage.BaseEdit and PVE.panel.BackupJobPrune, which accepts no 0.
    "storage": Dialog(
        "pvesh set /storage/dialogs --content backup --shared 0 --disable 0 --preallocation off"
        " --prune-backups keep-daily=7 --delete max-protected-backups",
        "storage.cfg",
        r"\tprune-backups keep-daily=7\n",
    ),
    # PVE.dc.BackupEdit, PVE.panel.BackupNotificationOptions and PVE.panel.BackupAdvancedOptions.
    "backup": Dialog(
        "pvesh set /cluster/backup/dialogs --storage dialogs --schedule yearly --all 1 --enabled 1 --mode snapshot"
        " --compress zstd --comment saved --notification-mode notification-system --fleecing enabled=0"
        " --prune-backups keep-weekly=4 --delete repeat-missed,bwlimit,performance",
        "jobs.cfg",
        r"vzdump: dialogs\n(?!(\t.*\n)*\t(repeat-missed|delete))(\t.*\n)*\tnotification-mode notification-system\n",
    ),
    # PVE.dc.UserEdit in a browser in New York, which shows 30 January and sends the start of that day.
    "user": Dialog(
        "pvesh set /access/users/dialogs@pve --enable 1 --expire 2116904400 --groups '' --comment saved",
        "user.cfg",
        r"user:dialogs@pve:1:2116904400:",
    ),
    # PVE.form.CRSOptions omits unticked boxes.
    "crs": Dialog("pvesh set /cluster/options --crs ha=basic", "datacenter.cfg", r"crs: ha=basic\n"),
    # PVE.dc.OptionView does too.
    "tag style": Dialog(
        "pvesh set /cluster/options --tag-style ordering=config,shape=full",
        "datacenter.cfg",
        r"tag-style: ordering=config,shape=full\n",
    ),
    # Its selector of networks offers the addresses of the node.
    "migration": Dialog(
        "pvesh set /cluster/options --migration network=10.0.0.11/24,type=secure",
        "datacenter.cfg",
        r"migration: .*network=10.0.0.11/24",
    ),
}


def make_replication_dialog(job: str) -> Dialog:
    """Return PVE.window.ReplicaEdit for an existing job, such as "100-0", with the described schedule "*/15"."""
    return Dialog(
        f"pvesh set /cluster/replication/{job} --comment saved --delete rate,disable,schedule",
        "replication.cfg",
        rf"local: {job}\n(?!(\t.*\n)*\t(schedule|delete))",
    )
