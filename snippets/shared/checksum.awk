# A checksum that shows whether a setting has been edited. It is not cryptographic.

# All intermediate results are below 2^53, so every awk computes them exactly.
function compute_checksum(text,    i, sum) {
    if (!("a" in ByteValue)) for (i = 1; i < 256; i++) ByteValue[sprintf("%c", i)] = i
    sum = 0
    for (i = 1; i <= length(text); i++) sum = (sum * 1000003 + ByteValue[substr(text, i, 1)]) % 2147483647
    return sprintf("%d", sum)
}
