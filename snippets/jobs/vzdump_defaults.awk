# Reads the defaults of all backups on this node. Defaults is the path of vzdump.conf.
# It follows read_vzdump_defaults and get_storage_param in PVE::VZDump.

# Sets DefaultTarget to "storage=ID" or "dumpdir=PATH", and DefaultScript to the hook script, if there is one.
function read_defaults(    line, fields, values) {
    while ((getline line < Defaults) > 0) if (split(line, fields, /[: \t]+/) > 1) values[fields[1]] = fields[2]
    close(Defaults)
    DefaultScript = values["script"]
    if ("storage" in values) DefaultTarget = "storage=" values["storage"]
    else DefaultTarget = "dumpdir" in values ? "dumpdir=" values["dumpdir"] : "storage=local"
}

BEGIN { read_defaults() }
