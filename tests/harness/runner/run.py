"""Tests of the test runner. Arguments name modules or checks to run alone."""

import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:1] = [str(HERE.parents[1]), str(HERE.parents[2])]

from harness.support.checks import run_modules

if __name__ == "__main__":
    sys.exit(run_modules(HERE))
