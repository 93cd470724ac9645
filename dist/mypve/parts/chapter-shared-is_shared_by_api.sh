# ---------------------------------------------------------------------------
# CHAPTER shared-is_shared_by_api d4b090259ee9d5b11f46dddd200cb2971b88c2813fc53bc6086ed9287048811c

# is_shared_by_api ID: returns whether Proxmox VE calls the storage shared (read in PVE::API2::Storage::Config).
is_shared_by_api() {
    timeout 60 pvesh get "/storage/$1" --output-format json </dev/null 2>/dev/null |
        flatten_json | grep -q -x -E -e '/shared (1|true)'
}

