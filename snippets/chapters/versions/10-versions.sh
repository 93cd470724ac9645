# ---------------------------------------------------------------------------
# Features that need a minimum version.
# CHAPTER versions {{ digest }}

# need_version PACKAGE VERSION FEATURE ADVICE: requires at least this version of the package.
need_version() {
    if package_older "$1" "$2"; then version_fits=false; else version_fits=true; fi
    need {{ check("need.version", what=v("$3"), package=v("$1"), version=v("$2"), found=v("$package_version"), not_in_id="what") }} \
        "$4" "$version_fits"
}
