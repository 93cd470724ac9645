    # Reads "NODE" for each other node, followed by "NODE KIND NAME DETAIL" for each obstacle there.
    function add(reason) {
        if (!(reason in nodes)) reasons[++reason_count] = reason
        if (!seen[reason, $1]++) nodes[reason] = nodes[reason] " " $1
    }
    function advise(command) { return " (to migrate instead: " command ")" }
    NF == 1 { node_count++; next }
    { kind = $2; name = $3; detail = substr($0, length($1 $2 $3) + 4) }
    # The migration copies these volumes.
    kind == "local" || kind == "unused" { next }
    kind == "absent" { print $1, "lacks the storage " name; next }
    kind == "unmapped" { print $1, "lacks a mapping for " detail; next }
    kind == "locked" { print "? it is locked (" name "). If no task uses it, run: " tool " unlock " id; next }
    # Only HA may live-migrate a replicated VM to a node without a replica (migrate_vm in PVE::API2::Qemu).
    kind == "offline" && name == "replication" { if (!is_ha) print $1, "is not a replication target"; next }
    kind == "offline" && name == "snapshots" {
        add("its snapshots on local storage are not replicated" advise("qm delsnapshot " id " NAME"))
        next
    }
    kind == "offline" { add("its setting " name " prevents a live migration"); next }
    kind == "snapshot" {
        add("a snapshot uses the local volume " detail advise(tool " delsnapshot " id " " name))
        next
    }
    kind == "cd" {
        add("the local CD-ROM " detail " is inserted" advise("qm set " id " --" name " none,media=cdrom"))
        next
    }
    kind == "disk" { add("it uses the local device " detail " (if all nodes have it, add shared=1 to " name ")"); next }
    kind == "clone" { add(detail " is a local linked clone" advise("move it to shared storage")); next }
    kind == "device" && tool == "qm" { add("it uses the local resource " name); next }
    kind ~ /^(device|bind|raw)$/ { add("it uses the local path " detail); next }
    kind == "foreign" { add("the local volume " detail " belongs to another guest"); next }
    { add("Proxmox VE cannot migrate " name " " detail) }
    END {
        for (number = 1; number <= reason_count; number++) {
            count = split(nodes[reasons[number]], names, " ")
            if (count == node_count) print "*", reasons[number]
            else for (; count > 0; count--) print names[count], "cannot take it: " reasons[number]
        }
    }
