"""Installs Rotel, an OpenTelemetry collector, from its makers' wheel."""

import ctypes.util
import sys
from pathlib import Path

from clients.support import packages

VERSION = "0.0.1a15"
# Rotel has a wheel for each of these. The tests only run its program, which links to libpython, so
# the wheel must match the system's libpython and not the Python that runs the tests.
PYTHONS = ("3.13", "3.12", "3.11")


def program() -> Path:
    python = next((each for each in PYTHONS if ctypes.util.find_library(f"python{each}")), None)
    if not python:
        raise RuntimeError(f"Rotel needs libpython; install one of these: {', '.join(PYTHONS)}")

    def install(to: Path) -> None:
        packages.run([sys.executable, "-m", "pip", "install", "-q", "--no-deps",
                      "--only-binary=:all:", f"--python-version={python}", f"--target={to}",
                      f"rotel=={VERSION}"], to)

    return packages.once("rotel", [VERSION, python], install) / "rotel/rotel-agent"
