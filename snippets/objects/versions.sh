# ---------------------------------------------------------------------------
# Features that need a minimum version.
# CHAPTER versions {{ digest }}

# need_version PACKAGE VERSION FEATURE ADVICE: requires at least this version of the package.
need_version() {
    if package_older "$1" "$2"; then version_fits=false; else version_fits=true; fi
    need {{ check("need.version", what=v("$3"), package=v("$1"), version=v("$2"), found=v("$package_version"), not_in_id="what") }} \
        "$4" "$version_fits"
}

# need_version_for FEATURE VERSION: requires at least this version of pve-manager.
need_version_for() {
    need_version pve-manager "$2" {{ m("access.version", what=v("$1")) }} {{ m("access.version_do") }}
}

# need_version_for_job_names VERSION: requires at least this version of pve-manager.
need_version_for_job_names() {
    need_version pve-manager "$1" {{ m("backup.version") }} {{ m("backup.version_do") }}
}

# need_version_for_datacenter_options VERSION: requires at least this version of pve-manager.
need_version_for_datacenter_options() {
    need_version pve-manager "$1" {{ m("datacenter.version") }} {{ m("access.version_do") }}
}

# need_version_for_storage ID FEATURE VERSION: requires at least this version of pve-manager.
need_version_for_storage() {
    need_version pve-manager "$3" {{ m("storage.version", id=v("$1")) }} {{ m("storage.version_do", what=v("$2")) }}
}

# need_version_for_many_links VERSION: requires at least this version of pve-cluster.
need_version_for_many_links() {
    need_version pve-cluster "$1" {{ m("cluster.many_links") }} {{ m("cluster.many_links_do") }}
}

# need_version_for_token_coefficient VERSION: requires at least this version of pve-cluster.
need_version_for_token_coefficient() {
    need_version pve-cluster "$1" {{ m("cluster.coefficient") }} {{ m("cluster.coefficient_do") }}
}

# need_version_for_api_join VERSION: requires at least this version of pve-cluster.
need_version_for_api_join() {
    need_version pve-cluster "$1" {{ m("api.join") }} {{ m("api.version_do") }}
}

# need_privilege ROLE PRIVILEGE VERSION: requires a Proxmox VE before VERSION, which removed the privilege.
need_privilege() {
    need {{ check("access.lost", role=v("$1"), privilege=v("$2")) }} {{ m("access.lost_do", gone=v("$3")) }} \
        package_older pve-manager "$3"
}
