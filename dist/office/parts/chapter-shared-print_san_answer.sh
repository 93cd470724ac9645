# ---------------------------------------------------------------------------
# CHAPTER shared-print_san_answer db116fd407abed008f0fac9ad6c236c880aad92e4010416019b4b1f4ee569d9d

# print_san_answer PROGRAM STATUS OUTPUT
print_san_answer() {
    if [ "$2" -eq 0 ]; then
        printf '%s\n' "$3" | sed -n "s/^./$1 &/p"
    else
        printf 'silent %s\n' "$1"
    fi
}

