"""The tests' reader of strace's output. The order of the lines depends on the load of the machine."""

from helpers.strace_output import count_started_commands, join_system_calls

INTERLEAVED = """\
1306<timeout> execve("/usr/sbin/systemctl", ["systemctl"], 0x7ffc /* 11 vars */ <unfinished ...>
1302<systemctl> openat(AT_FDCWD</>, "/dev/null", O_WRONLY <unfinished ...>
1306<timeout> <... execve resumed>)     = -1 ENOENT (No such file or directory)
1306<timeout> execve("/usr/bin/systemctl", ["systemctl"], 0x7ffc /* 11 vars */ <unfinished ...>
1302<systemctl> <... openat resumed>)   = 3</dev/null>
1306<systemctl> <... execve resumed>)   = 0
"""


def test_a_split_call_keeps_its_place_and_the_command_that_made_it() -> None:
    assert [" ".join(call.split()) for call in join_system_calls(INTERLEAVED)] == [
        '1306<timeout> execve("/usr/sbin/systemctl", ["systemctl"], 0x7ffc /* 11 vars */) = -1 ENOENT'
        " (No such file or directory)",
        '1302<systemctl> openat(AT_FDCWD</>, "/dev/null", O_WRONLY) = 3</dev/null>',
        '1306<timeout> execve("/usr/bin/systemctl", ["systemctl"], 0x7ffc /* 11 vars */) = 0',
    ]


def test_a_fork_precedes_the_calls_of_its_child() -> None:
    trace = "7  vfork( <unfinished ...>\n8  sync() = 0\n7  <... vfork resumed>) = 8\n"
    assert join_system_calls(trace) == ["7  vfork() = 8", "8  sync() = 0"]


def test_a_failed_attempt_of_a_path_search_is_not_a_started_command() -> None:
    assert count_started_commands(join_system_calls(INTERLEAVED)) == {"/usr/bin/systemctl": 1}
