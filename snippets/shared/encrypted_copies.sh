# The encrypted copies of /etc/pve that [copies] writes. docs/reference/formats.md specifies their format.

# encrypt_copy FILE <SECRET: prints FILE as an encrypted copy.
encrypt_copy() {
    run_copy_cipher encrypt "$1"
}

# decrypt_copy COPY <SECRET: verifies the copy, and then prints its contents. It prints nothing and returns 2 if COPY
# has no known format, 3 if the secret is wrong, and 4 if COPY is changed or truncated. Any other failure returns 1.
decrypt_copy() {
    run_copy_cipher decrypt "$1"
}

# run_copy_cipher encrypt|decrypt FILE <SECRET: implements encrypt_copy and decrypt_copy. The secret and the keys are
# only in memory and in pipes. It does not use the PBKDF2 of openssl enc, which needs 1.1.1 and yields no key for an
# HMAC. Newer versions warn about that on standard error, but the password that they get is already a derived key.
run_copy_cipher() {
    # shellcheck disable=SC2016 # for perl
    perl -e '
        use strict;
        use Digest::SHA qw(hmac_sha256 hmac_sha256_hex);
        my ($action, $path) = @ARGV;
        (my $secret = <STDIN>) =~ s/\r?\n\z//;
        length $secret or exit 1;
        undef $/;

        # PBKDF2 (RFC 8018) yields the master key.
        sub derive_keys {
            my $master = my $round = hmac_sha256(shift() . pack("N", 1), $secret);
            $master ^= $round = hmac_sha256($round, $secret) for 2 .. 200_000;
            my $check = substr(hmac_sha256_hex("check", $master), 0, 16);
            return (hmac_sha256_hex("cipher", $master), hmac_sha256("mac", $master), $check);
        }

        sub open_openssl {
            my ($direction, $key, @options) = @_;
            local $^F = 1000; # openssl inherits the pipe
            pipe(my $reader, my $writer) or exit 1;
            print $writer "$key\n";
            close $writer;
            push @options, qw(-aes-256-cbc -md sha256 -pass), "fd:" . fileno $reader;
            open(my $openssl, $direction, "openssl", "enc", @options) or exit 1;
            return $openssl;
        }

        if ($action eq "encrypt") {
            my ($salt) = qx(openssl rand -hex 16) =~ /^([0-9a-f]{32})$/ or exit 1;
            my ($cipher_key, $mac_key, $check) = derive_keys($salt);
            my $openssl = open_openssl("-|", $cipher_key, "-in", $path);
            my $signed = "pvegen-copy 1 $salt $check\n" . <$openssl>;
            close $openssl or exit 1;
            print $signed, hmac_sha256($signed, $mac_key) and close STDOUT or exit 1;
        } else {
            # The file is read once, so it cannot change between the verification and the decryption.
            open(my $file, "<", $path) or exit 1;
            defined(my $signed = <$file>) or exit 1;
            my ($header, $salt, $stored_check) = $signed =~ /\A(pvegen-copy 1 ([0-9a-f]{32}) ([0-9a-f]{16})\n)/
                or exit 2;
            my ($cipher_key, $mac_key, $check) = derive_keys($salt);
            $check eq $stored_check or exit 3;
            my $stored_mac = substr($signed, -32, 32, "");
            # Comparing keyed hashes of both takes a time that reveals nothing about the right HMAC.
            hmac_sha256(hmac_sha256($signed, $mac_key), $mac_key) eq hmac_sha256($stored_mac, $mac_key) or exit 4;
            $SIG{PIPE} = "IGNORE";
            my $openssl = open_openssl("|-", $cipher_key, "-d");
            print $openssl substr($signed, length $header) and close $openssl or exit 1;
        }' "$1" "$2" 2>/dev/null
}
