# ---------------------------------------------------------------------------
# CHAPTER shared-is_quorate_view 34eac470c6fa886e95bef3d2c2bde4dd773aa8466c0d090f999d7e9faafffc2a

# is_quorate_view RECORDS [CLUSTER]: does the same for the records of parse_members from any node.
is_quorate_view() {
    while read -r view_kind view_name view_quorate; do
        if [ "$view_kind $view_name $view_quorate" = "cluster ${2:-$view_name} 1" ]; then return 0; fi
    done <<END
$1
END
    return 1
}

