# ---------------------------------------------------------------------------
# Many calls of pveum, pvesm and pvesh in one step. These programs spend most of their time loading Perl modules, so a
# helper process loads them once, and forks for each command.
# CHAPTER batch c3b505aba885a5846e3ca3c077df76b4d317247a231046fe1d8a16bd7de29b64

# in_batch STEP-FUNCTION: runs the step, and lets helper processes run its Proxmox VE commands. They end with the step.
in_batch() {
    if is_applying && is_batch_supported; then
        begin_batch
        "$1"
        end_batch_helpers
    else
        "$1"
    fi
}

# is_batch_supported: returns whether a contract test has compared the helper with the programs of this version.
is_batch_supported() {
    read_pve_version
    case $pve_version in 9.2.* | 9.3.*) ;; *) return 1 ;; esac
}

# --- A batch: a helper process loads the Perl modules of pveum, pvesm or pvesh once, and forks for each command
#
# It listens on $batch_sockets.PROGRAM. A client sends "PID WORD... end PID", separated by NUL, and gets the line
# "started" and then the wait status. $batch_calls has PROGRAM after its first call, and PROGRAM.again after the second.

# begin_batch: makes in_utf8, which runs all Proxmox VE commands, use run_in_batch.
begin_batch() {
    batch_runner='run_in_batch' batch_sockets=/run/pvegen/batch.$$.$step batch_calls=''
}

# run_in_batch COMMAND...: does the work of in_utf8 in a batch. The second call of a program starts its helper.
run_in_batch() {
    if is_word "$1" 'pveum pvesm pvesh' && ! is_word "$1.again" "$batch_calls"; then
        if is_word "$1" "$batch_calls"; then
            batch_calls="$batch_calls $1.again"
            start_batch_helper "$1"
        else
            batch_calls="$batch_calls $1"
        fi
    fi
    if [ -S "$batch_sockets.$1" ]; then send_to_batch_helper "$@"; else run_decoded '' "$@"; fi
}

# start_batch_helper PROGRAM: starts the helper, unless the program is more than a call of its module. The helper has
# neither the lock nor the output of this script. It ends when its socket is removed or this script has ended.
start_batch_helper() {
    read_utf8_locale
    # shellcheck disable=SC2016 # for perl
    env LC_ALL="$utf8_locale" perl -e '
        use strict;
        use Socket qw(AF_UNIX SOCK_STREAM pack_sockaddr_un);
        my ($program, $class, $socket, $script, $listener, $loaded_state, @warnings);

        # Returns a text that changes when the program is replaced or a package is installed.
        sub read_installed_state { join " ", map { (stat)[1, 7, 9, 10] } $program, "/var/lib/dpkg/status" }

        sub load { require join("/", split /::/, shift) . ".pm" }

        # The modules are loaded at compile time, and only in the background. That of pvesh reads the arguments while
        # it loads (extract_path_info), so the helper loads only the API, and each command loads the rest.
        BEGIN {
            ($program, $class, $socket, $script) = splice @ARGV;
            $loaded_state = read_installed_state();
            open my $file, "<", $program or exit 1;
            sysread $file, my $text, -s $file;
            close $file;
            my $wrapper = "#!/usr/bin/perl use strict; use warnings; use $class; $class->run_cli_handler();";
            exit 1 if join(" ", split " ", $text) ne $wrapper;
            socket $listener, AF_UNIX, SOCK_STREAM, 0 or exit 1;
            bind $listener, pack_sockaddr_un($socket) or exit 1;
            chmod 0600, $socket and listen $listener, 1 or exit 1;
            exit 0 if fork // 1;
            $0 = $program;
            local $SIG{__WARN__} = sub { push @warnings, @_ };
            load($class eq "PVE::CLI::pvesh" ? "PVE::API2" : $class);
        }

        # Returns the next connection, or nothing when the helper must end.
        sub wait_for_client {
            while (-S $socket && readlink "/proc/$script/exe") {
                vec(my $readable = "", fileno $listener, 1) = 1;
                next if select($readable, undef, undef, 0.1) < 1;
                accept my $client, $listener or next;
                return $client;
            }
            return;
        }

        # Returns the process ID and the arguments of the client, or nothing if the request is cut off.
        sub read_request {
            my ($client, $request) = (shift, "");
            1 while sysread $client, $request, 65536, length $request;
            my ($pid, @words) = split /\0/, $request, -1;
            return @words && pop @words eq "end $pid" ? ($pid, @words) : ();
        }

        # Returns only in a child process, with the arguments and the output of one command.
        sub serve {
            while (my $client = wait_for_client()) {
                my ($pid, @words) = read_request($client) or next;
                # The program would repeat its warnings for each command, and load the modules of a new package.
                last if @warnings || read_installed_state() ne $loaded_state;
                open my $output, ">>", "/proc/$pid/fd/1" or next;
                # A signal to the whole run is left to the command. The child restores these when it returns.
                local @SIG{qw(HUP INT TERM)} = ("IGNORE") x 3;
                send $client, "started\n", Socket::MSG_NOSIGNAL() or next;
                my $child = fork // next;
                if ($child == 0) {
                    close $listener;
                    open STDOUT, ">&", $output and open STDERR, ">&", $output or exit 1;
                    @ARGV = @words;
                    return $client;
                }
                send $client, "$?\n", Socket::MSG_NOSIGNAL() if waitpid($child, 0) == $child;
            }
            unlink $socket;
            exit 0;
        }

        # The child keeps the connection, so that the client waits for the command even if the helper is killed.
        my $connection = serve();
        # "die" derives the exit status from $?, which still has that of the previous command.
        $? = 0;
        srand;
        load($class);
        $class->run_cli_handler()' "$(command -v "$1")" "PVE::CLI::$1" "$batch_sockets.$1" "$$" \
        </dev/null >/dev/null 2>&1 7>&- 8>&- 9>&-
}

# send_to_batch_helper COMMAND...: has the helper run the command, and returns its exit status. The client holds the
# lock until the command ends. It runs the program itself only if the helper has certainly not started the command.
send_to_batch_helper() {
    # shellcheck disable=SC2016 # for perl
    run_decoded '
        use Socket qw(AF_UNIX SOCK_STREAM MSG_NOSIGNAL pack_sockaddr_un);
        my ($socket, $unknown_outcome) = splice @ARGV, 0, 2;
        sub is_same_file { join(" ", (stat $_[0])[0, 1]) eq join(" ", (stat $_[1])[0, 1]) }

        # A command that gets input, or prints to a pipe or a terminal, may handle a secret.
        my $helper;
        if (is_same_file(\*STDIN, "/dev/null") && -f STDOUT && is_same_file(\*STDOUT, \*STDERR)
            && socket($helper, AF_UNIX, SOCK_STREAM, 0) && connect($helper, pack_sockaddr_un($socket))
            && send($helper, join("\0", $$, @ARGV[1 .. $#ARGV], "end $$"), MSG_NOSIGNAL) && shutdown($helper, 1)
            && <$helper> eq "started\n") {
            my ($status) = do { local @SIG{qw(HUP INT TERM)} = ("IGNORE") x 3; <$helper> =~ /^(\d+)\n/ };
            seek STDOUT, 0, 2;
            if (!defined $status) { print "$unknown_outcome\n"; exit 125 }
            if (my $signal = $status & 127) { kill $signal, $$; exit 128 + $signal }
            exit $status >> 8;
        }' "$batch_sockets.$1" 'The helper process ended while this command was running. Its outcome is unknown.' "$@"
}

# end_batch_helpers: ends the helpers by removing their sockets, and removes those that a killed run has left.
end_batch_helpers() {
    batch_runner=''
    rm -f "${batch_sockets%/*}"/batch.*
}

