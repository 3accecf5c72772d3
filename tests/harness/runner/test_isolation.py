"""What a suite sees of the machine, and that nothing of it is left afterwards."""

import fcntl
import os
import shutil
import signal
from pathlib import Path

from harness.runner.project import DEADLINE_SECONDS, PASS, Project, expect, finish, project
from harness.support.server import wait_until
from tools.lib.runner.launch import namespace_problem

MODES = ((), ("--no-namespaces",))
# The orphan leaves the suite's session and holds a lock, which shows whether it is still alive.
ORPHAN = '''
    exec 3>lock; flock 3
    (setsid tail -f /dev/null &)
    echo "${TMPDIR:?}" >tmpdir.new; mv tmpdir.new tmpdir
'''


def is_unlocked(here: Project) -> bool:
    with (here.root / "lock").open() as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
    return True


def expect_nothing_left(here: Project) -> None:
    assert is_unlocked(here), "a process of the suite is still running"
    assert not Path(here.read("tmpdir").strip()).exists()


def test_orphans_are_killed_and_measured() -> None:
    work = ("(setsid python3 -S -c 'import time\nwhile time.process_time() < 0.5: pass\n"
            'open("done", "w").close(); time.sleep(1000)\' &)')
    for mode in MODES:
        with project() as here:
            here.suite("a", f"{ORPHAN}mkfifo done\n{work}\ncat done; {PASS}")
            here.run(0, *mode)
            expect_nothing_left(here)
            assert here.times("a")["cpu"] >= 0.5, here.times("a")


def test_signals_end_everything() -> None:
    # A shell makes its background commands ignore SIGINT, and the runner would inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    for mode, number in zip(MODES * 2, (signal.SIGINT, signal.SIGTERM, signal.SIGKILL,
                                        signal.SIGKILL), strict=True):
        with project() as here:
            here.suite("a", f"{ORPHAN}tail -f /dev/null", seconds="99")
            here.suite("b", f">ran; {PASS}")
            runner = here.start("--jobs", "1", *mode)
            wait_until((here.root / "tmpdir").exists, DEADLINE_SECONDS, "the suite has started")
            assert Path(here.read("tmpdir")).name.startswith("mt-"), here.read("tmpdir")
            assert here.read("tmpdir").strip() != os.environ.get("TMPDIR")
            runner.send_signal(number)
            if number == signal.SIGKILL:
                finish(runner, -number)
                wait_until(lambda: is_unlocked(here), DEADLINE_SECONDS, "the suite has ended")
                shutil.rmtree(here.read("tmpdir").strip())
            else:
                expect(finish(runner, 128 + number), "0 passed, 1 failed, 1 skipped")
                expect_nothing_left(here)
            assert not (here.root / "ran").exists()


def test_background_jobs_have_the_lowest_priority() -> None:
    with project() as here:
        here.suite("a", "python3 -S -c 'import os; print(os.nice(0), os.sched_getscheduler(0), "
                        f"os.getsid(0))' >seen; {PASS}", background="yes")
        here.run(0, "--no-namespaces")
        assert here.read("seen") == f"19 {os.SCHED_IDLE} {os.getsid(0)}\n", here.read("seen")


def test_without_namespaces_suites_share_only_the_port_locks() -> None:
    with project() as here:
        here.step("s", 'echo "$http_proxy $no_proxy" >step')
        for name in "ab":
            here.suite(name, 'echo "$MUSTER_TEST_PORTS $TMPDIR $MUSTER_TEST_LOGS $http_proxy" '
                             f">{name}; {PASS}", needs="s")
        out = here.run(0, "--no-namespaces", http_proxy="http://127.0.0.1:1", no_proxy="x")
        expect(out, "share the host's network")
        a, b = here.read("a").split(), here.read("b").split()
        assert [one == other for one, other in zip(a, b, strict=True)] == [True, False, False], a
        expect(here.read("step"), "http://127.0.0.1:1 x,localhost,127.0.0.1")


def test_falls_back_if_namespaces_cannot_be_set_up() -> None:
    with project() as here:
        here.write("bin/ip", "#!/bin/sh\necho not permitted >&2; exit 1\n")
        (here.root / "bin/ip").chmod(0o755)
        here.suite("a")
        expect(here.run(0, PATH=f"{here.root}/bin:{os.environ['PATH']}"),
               "share the host's network", "1 passed, 0 failed")


NETWORK = '''
import os, socket, sys
server = socket.create_server(("127.0.0.1", 8848))
assert socket.gethostbyname(socket.gethostname()) == "127.0.0.1"
socket.create_server((socket.gethostbyname("muster-test"), 8848))
assert os.readlink("/proc/self") == str(os.getpid())
assert b"supervisor" in open("/proc/1/cmdline", "rb").read()
# An address that is still tentative (flag 0x40) appears later, which browsers see as a change.
if os.path.exists("/proc/net/if_inet6"):
    assert not any(int(line.split()[4], 16) & 0x40 for line in open("/proc/net/if_inet6"))
open("both-listen", sys.argv[1]).close()
'''


def test_suites_get_namespaces_where_allowed() -> None:
    with project() as here:
        here.write("network.py", NETWORK)
        os.mkfifo(here.root / "both-listen")
        for mode in "rw":
            here.suite(mode, f"python3 -S network.py {mode} && ip netns add same && {PASS}")
        if namespace_problem():
            here.suite("plain")
            expect(here.run(0, "--only", "plain"), "share the host's network")
        else:
            expect(here.run(0, "--jobs", "2"), "own network and PID namespaces", "2 passed")
