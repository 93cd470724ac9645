password=''

# option_password_fd N: parses --password-fd, the descriptor from which the password is read.
option_password_fd() {
    password_fd=$1
    is_word "$1" '0 3 4 5 6 7'
}
