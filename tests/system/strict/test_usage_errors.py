"""A mistake on musterctl's command line never prints a secret. settings_test covers musterd."""

import os
import subprocess

from harness.support.api_nodes import MAX_WAIT_S
from harness.support.server import ROOT

MUSTERCTL = os.environ.get("MUSTERCTL") or str(ROOT / "build/release/musterctl")
SECRET = "made-up-secret-0123"
# Each fails before it connects.
MISTAKES = {
    ("login", "--password", SECRET): "unknown option '--password'",
    ("login", f"--password={SECRET}"): "unknown option '--password'",
    ("login", f"--password {SECRET}"): "unknown option '--password'",
    ("login", f"--print-token={SECRET}"): "--print-token",
    ("login", "ann", SECRET): "too many arguments",
    ("user", "add", "ann", SECRET): "too many arguments",
    ("federation", SECRET): "unknown command (not shown",
    ("status", "--node", f"https://ann:{SECRET}@127.0.0.1:1"): "(hidden)@127.0.0.1:1",
    ("stauts",): "unknown command 'stauts'; did you mean 'status'?",
}


def test_musterctl_errors_have_no_secrets() -> None:
    for words, message in MISTAKES.items():
        done = subprocess.run([MUSTERCTL, *words], stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=MAX_WAIT_S, check=False)
        assert done.returncode != 0 and message in done.stderr, done
        assert SECRET not in done.stdout + done.stderr, done
