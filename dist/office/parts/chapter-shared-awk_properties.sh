# ---------------------------------------------------------------------------
# CHAPTER shared-awk_properties e9d6cae1ebd258e1352037ad041582281e084e45798e4c9131ec7542f4c9dd2b

# awk_properties: defines functions for values of the form "SOURCE,NAME=VALUE,...". The source is the property without
# a name, at any position, or has the name of the default key (parse_property_string in PVE::JSONSchema).
awk_properties='
    function get_property(text, name) {
        if (!match("," text, "," name "=[^,]*")) return ""
        return substr(text, RSTART + length(name) + 1, RLENGTH - length(name) - 2)
    }
    function get_source(text,    count, properties, number) {
        count = split(text, properties, ",")
        for (number = 1; number <= count; number++) {
            text = properties[number]
            if (sub(/^(file|volume|path|host|dirid)=/, "", text) || text ~ /^(mapping=.*|[^=]+)$/) return text
        }
        return ""
    }
    function is_true(text) { return tolower(text) ~ /^(1|on|yes|true)$/ }
    function is_volume_key(key) { return key ~ /^((ide|sata|scsi|virtio|efidisk|tpmstate|unused|mp)[0-9]+|rootfs)$/ }
    # The pattern is that of drive_is_cloudinit in PVE::QemuServer::Drive.
    function is_cloudinit(volume) {
        return GuestType != "lxc" && volume !~ /^\// &&
            volume ~ /[:\/](vm-[0-9]+-)?cloudinit([.](raw|qcow|qcow2|qed|vmdk|cloop))?$/
    }
'

