"""How whole runs count and report what their suites and steps did."""

import json
import os
import pty

from harness.runner.project import PASS, expect, finish, project


def test_reports_a_passing_run() -> None:
    with project() as here:
        here.step("build", 'printf "%s\\n" cache_miss direct_cache_hit direct_cache_miss '
                           'preprocessed_cache_hit direct_cache_hit >>"$CCACHE_STATSLOG"; >built')
        here.suite("a", f"set -e; [ -f built ]; echo board: planted=2 caught=2; {PASS}",
                   needs="build")
        here.suite("b", 'echo "SKIP: no peer"; echo "2 passed, 0 failed, 1 skipped"')
        out = here.run(0)
        expect(out, "1 SKIP: no peer", "planted 2, caught 2", "3 hits in 4 compilations (75%)")
        assert out.endswith("\n3 passed, 0 failed, 1 skipped\n"), repr(out)
        expect(here.run(1, "--only", "b", CI="true"), "a skipped test counts as a failure")
        expect(here.run(1, "--only", "b", "--only", "c"), 'no suite matches "c"')


def test_tests_and_checks_run_separately() -> None:
    with project() as here:
        here.step("asan-server")
        here.suite("feature", asan="yes")
        here.suite("linter", 'echo "10 passed, 0 failed, 0 skipped"', check="yes")
        for arguments, passed in (((), 1), (("--checks",), 11), (("--all",), 12),
                                  (("--only", "linter"), 10)):
            expect(here.run(0, *arguments), f"\n{passed} passed, 0 failed")
        expect(here.run(1, "--checks", "--only", "feature"), "excludes all suites")


def test_every_kind_of_failure_counts() -> None:
    with project() as here:
        here.suite("honest", 'echo "FAIL: wrong value"; echo "1 passed, 2 failed, 0 skipped"')
        here.suite("silent", "echo no sum")
        here.suite("status", f"{PASS}; exit 3")
        here.suite("killed", f"{PASS}; kill -KILL $$")
        here.suite("invalid", beside="honest")
        out = here.run(1)
        expect(out, "honest: wrong value", "silent: it ended with status 0 and reported no tests",
               "status: it ended with status 3", "killed: it ended with status 137",
               'invalid: tests/harness/suites.d/10-invalid.sh: unknown field "beside"')
        assert out.endswith("\n3 passed, 6 failed, 0 skipped\n"), repr(out)


def test_a_failed_step_fails_its_suites() -> None:
    with project() as here:
        here.step("download", "echo the registry is down; exit 1")
        here.step("compile", ">ran", needs="download")
        here.suite("a", f">ran; {PASS}", needs="compile")
        here.suite("b")
        expect(here.run(1), "the registry is down", "a: it needs step-download, which failed",
               "1 passed, 3 failed, 0 skipped")
        assert not (here.root / "ran").exists()


def test_a_suite_is_stopped_at_its_time_limit() -> None:
    with project() as here:
        here.suite("stuck", "exec tail -f /dev/null", minutes="0.01")
        here.suite("deaf", "trap '' TERM; tail -f /dev/null", minutes="0.02")
        expect(here.run(1), "stuck: not done after 0.01 minutes", "deaf: not done after 0.02",
               "0 passed, 2 failed")


def test_a_sanitizer_report_fails_a_passing_suite() -> None:
    report = r'''
        case $MUSTERD in
          */asan/musterd) options=$ASAN_OPTIONS text="ERROR: AddressSanitizer: use-after-free" ;;
          */tsan/musterd) options=$TSAN_OPTIONS text="WARNING: ThreadSanitizer: data race" ;;
        esac
        path=$(sed -n "s/.*log_path='\([^']*\)'.*/\1/p" <<<"$options")
        [ -z "$path" ] || printf '%s\n    #0 in culprit\n' "$text" >"$path.7"
        echo board: planted=1 caught=1
    '''
    with project() as here:
        here.step("asan-server")
        here.step("tsan-server")
        here.suite("a", report + PASS, asan="yes", tsan="yes")
        here.suite("b", f'echo "a.cpp:1:2: runtime error: overflow" >"$MUSTER_TEST_LOGS/n.log"\n'
                        f"{PASS}", asan="long")
        here.suite("c", f'echo "a.cpp:1:2: runtime error: overflow" >&2; {PASS}', asan="yes")
        here.suite("clean", asan="yes")
        expect(here.run(1, "--all", "--long"), "asan-a: sanitizer report in",
               "tsan-a: sanitizer report in", "#0 in culprit", "asan-b: sanitizer report in",
               "asan-c: sanitizer report in", "9 passed, 4 failed")
        rows = json.loads(here.read("build/board.json"))["rows"]
        assert rows["tests under sanitizers"] == {"sanitized_tests": 5, "sanitizer_failures": 4}
        assert rows["planted bugs"] == {"planted": 1, "caught": 1}


def test_a_terminal_gets_a_live_line() -> None:
    with project() as here:
        here.suite("a")
        screen, terminal = pty.openpty()
        finish(here.start(out=terminal, TERM="xterm"), 0)
        os.close(terminal)
        with os.fdopen(screen, "rb", buffering=0) as output:
            seen = b""
            while b"Time by suite" not in seen:
                seen += output.read(4096)
        expect(seen.decode(), "\r\033[K[0/1 done, 0:0", "running: a", "\r\033[Ka 1 passed")
