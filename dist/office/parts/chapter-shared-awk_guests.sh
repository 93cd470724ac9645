# ---------------------------------------------------------------------------
# CHAPTER shared-awk_guests 80fb5c9999447ac51e1a40b2dbd4b78276652a1743e12fbb0c516fa2722ca47b

# awk_guests: reads lines of the form PATH:TEXT, as from grep -H. It sets GuestNode, GuestType (qemu-server or lxc),
# GuestId, Section and Key for the rules that follow it, leaves the value in $0, and skips all other lines. Section is
# "-" for the current configuration, else the name in brackets: a snapshot, PENDING and so on (parse_vm_config in
# PVE::QemuServer, parse_pct_config in PVE::LXC::Config).
# shellcheck disable=SC2016 # awk text
awk_guests='
    !match($0, /^[^:]*\/(qemu-server|lxc)\/[0-9]+[.]conf:/) { next }
    {
        if (GuestPath != substr($0, 1, RLENGTH)) Section = "-"
        GuestPath = substr($0, 1, RLENGTH)
        $0 = substr($0, RLENGTH + 1)
        GuestDepth = split(GuestPath, GuestParts, "/")
        GuestNode = GuestParts[GuestDepth - 2]
        GuestType = GuestParts[GuestDepth - 1]
        GuestId = GuestParts[GuestDepth] + 0
        sub(/[ \t\r]+$/, "")
    }
    /^\[[^ \t]+\]$/ { Section = substr($0, 2, length($0) - 2) }
    !match($0, /^[a-z][a-z0-9_.-]*/) { next }
    {
        Key = substr($0, 1, RLENGTH)
        sub(/^[a-z0-9_.-]*[ \t]*[:=][ \t]*/, "")
    }
'

