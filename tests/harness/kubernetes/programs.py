"""Finds Helm and the Kubernetes programs: by a variable, on PATH, or from the step `kubernetes`."""

import os
import shutil

from harness.support.checks import from_conda
from harness.support.server import ROOT

NAMES = ("etcd", "helm", "kubectl", "kube-apiserver", "kube-controller-manager")
INSTALLED = ROOT / "build/kubernetes/bin"


def find(name: str) -> str:
    """The program's path, or "". The variable for kube-apiserver is KUBE_APISERVER."""
    variable = os.environ.get(name.upper().replace("-", "_"))
    return shutil.which(variable or shutil.which(name) or INSTALLED / name) or ""


def missing() -> str:
    """Names what is missing and says how to get it, or returns ""."""
    names = [name for name in NAMES if not find(name)]
    return from_conda(", ".join(names)) if names else ""
