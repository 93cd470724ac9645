# ---------------------------------------------------------------------------
# The ports of the described bonds.
# CHAPTER bonds {{ digest }}

# expect_bond_ports: fails verify if a bond port has no link. The bond still works, but has lost its redundancy.
expect_bond_ports() {
    is_verifying || return 0
    expect {{ check("net.bond_ports") }} 0 {{ m("net.bond_ports_do") }} within 5 have_bond_ports_link
}

# have_bond_ports_link: returns whether they all have one, and sets $actual to those that do not.
have_bond_ports_link() {
    actual=$(ip -o link show | awk -v described=" $network_interfaces " '
        $3 ~ /[<,]SLAVE[,>]/ && $3 !~ /LOWER_UP/ {
            sub(/[@:].*/, "", $2)
            for (i = 4; i < NF; i++) if ($i == "master" && index(described, " " $(i + 1) " ")) print $(i + 1) ": " $2
        }')
    [ -z "$actual" ]
}
