# ---------------------------------------------------------------------------
# "admit" temporarily allows root password login, so that other nodes can join this one. "close" ends it.
# CHAPTER admission {{ digest }}

# Meanwhile sshd reads an extended copy of its configuration. All these files are in /run, so a reboot removes them.
admission=/run/pvegen/sshd_config
admission_unit=/run/systemd/system/$sshd_unit.service.d/pvegen.conf
admission_ends=/run/pvegen/close # a script
