# Prints shell commands that restore the firewall rules that a network change has
# wiped out, as a hook with "iptables -F" does. They restore whole nftables
# tables, and each iptables rule at its old position. Rules that a hook of the old
# files deletes on purpose stay deleted, and pve-firewall restores its own.
#
# Each input line starts with a tag; the lines of "before" come last:
#   deleted RULE         a rule that the old files delete, as "-A CHAIN ..."
#   now PROGRAM LINE     a line of the present ruleset; PROGRAM is iptables, ip6tables or nft
#   before PROGRAM LINE  a line of the ruleset before the change

BEGIN { Program = Heading = Table = ""; IsBlockOpen = 0 }

$1 == "deleted" { Deleted[normalize_rule(strip_tag($0))] = 1; next }
{
    Program = $2
    Text = strip_tag(strip_tag($0))
}
Text ~ /^([*]|table )/ { Heading = Text; Table = Program " " Text; record_table($1 == "now") }
$1 == "now" { record_present_line(Text) }
$1 == "before" && Program == "nft" { restore_nft_line(Text) }
$1 == "before" && Program != "nft" { restore_iptables_line(Text) }

# nft may list the tables of iptables too. Those are restored through iptables.
function record_table(is_present) {
    if (is_present) SkipsTable[Table] = 1
    if (Program != "nft") SkipsTable["nft table " (Program == "ip6tables" ? "ip6 " : "ip ") substr(Heading, 2) " {"] = 1
}

function record_present_line(line,    word) {
    split(line, word, " ")
    if (line ~ /^:/) HasChain[Table, word[1]] = 1
    if (word[1] == "-A") {
        Copies[Table, line]++
        ChainLength[Table, word[2]]++
    }
}

function restore_nft_line(line) {
    if (line ~ /^\t/ && !(Table in SkipsTable)) print_in_block(line)
    if (line ~ /^[}]/) close_block(line)
}

function restore_iptables_line(line,    word) {
    split(line, word, " ")
    if (line ~ /PVEFW|PVESIG/ && !((Table, line) in Copies)) return
    # ":CHAIN POLICY [COUNTERS]". A built-in chain that accepts everything needs no declaration.
    if (line ~ /^:/ && !((Table, word[1]) in HasChain) && word[2] != "ACCEPT") print_in_block(line)
    if (word[1] == "-A") restore_rule(line, word[2])
    if (word[1] == "COMMIT") close_block(line)
}

function restore_rule(rule, chain,    key) {
    key = Table SUBSEP chain
    Position[key]++
    if (Copies[Table, rule]-- > 0 || is_rule_among(rule, Deleted)) return
    # iptables refuses a position beyond the end of the chain.
    if (Position[key] > ++ChainLength[key]) Position[key] = ChainLength[key]
    print_in_block("-I " chain " " Position[key] substr(rule, length("-A " chain) + 1))
}

# Each table is restored by one command, from a here-document.
function print_in_block(line) {
    if (!IsBlockOpen) {
        print (Program == "nft" ? "nft -f -" : Program "-restore --noflush") " <<\"END\""
        print Heading
    }
    IsBlockOpen = 1
    print line
}

function close_block(line) {
    if (IsBlockOpen) print line "\nEND"
    IsBlockOpen = 0
}
