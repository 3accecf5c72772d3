"""Skips a test whose programs are missing."""

import unittest


class SkipError(unittest.SkipTest):
    """This machine cannot run the check. The message says how to get what is missing."""


def from_conda(program: str) -> str:
    """The reason for a skip."""
    return f"needs {program}, which tools/test gets from conda-forge if micromamba is on the PATH"
