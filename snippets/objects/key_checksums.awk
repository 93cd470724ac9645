# Prints "OBJECT OPTION[.PART] CHECKSUM" for each key. The input has the output of cluster_values, and then the keys as
# "key OBJECT OPTION[.PART]".

$1 != "key" { Values[$1, $2] = Values[$1, $2] "," substr($0, length($1 $2) + 3) }
$1 == "key" && NF == 3 { print $2, $3, compute_checksum(get_key_value($2, $3)) }

function get_key_value(object, key,    names, value) {
    if (split(key, names, "[.]") == 1) return Values[object, key] ""
    value = Values[object, names[1]]
    return match(value, "," names[2] "=[^,]*") ? substr(value, RSTART, RLENGTH) : ""
}
