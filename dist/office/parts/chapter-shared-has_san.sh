# ---------------------------------------------------------------------------
# CHAPTER shared-has_san 9473f62aade804f7fdc6ccc0ddd5e6db534f8c61a026d27c13ae2df14b0eda37

# has_san: returns whether this node has a SAN device. It starts no process.
has_san() {
    for san_file in /sys/block/dm-*/dm/uuid /sys/class/nvme/*/transport; do
        read -r san_value 2>/dev/null <"$san_file" || continue
        case $san_value in
            mpath-* | tcp | rdma | fc) return 0 ;;
            *) ;;
        esac
    done
    return 1
}

