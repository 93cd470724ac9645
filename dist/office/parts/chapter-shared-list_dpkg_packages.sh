# ---------------------------------------------------------------------------
# CHAPTER shared-list_dpkg_packages 9f9eefdee385f449e07a481f150c03f858a114a72833df07213cbb0793d264be

# list_dpkg_packages PATTERN: prints the packages whose state matches. It has three letters, as in "dpkg -l": the
# selection, the status, and R if the package must be installed again.
list_dpkg_packages() {
    # shellcheck disable=SC2016 # a format of dpkg-query
    dpkg-query -W -f '${db:Status-Abbrev} ${Package}\n' 2>/dev/null | awk -v pattern="$1" '$1 ~ pattern { print $2 }'
}

