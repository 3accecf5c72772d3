"""A kubeconfig for a scripted API server."""

import json
from pathlib import Path

from apis.k8s.scripted_server import ScriptedServer


def write_kubeconfig(folder: Path, server: ScriptedServer) -> Path:
    path = folder / "kubeconfig"
    path.write_text(json.dumps({
        "current-context": "c", "users": [{"name": "u", "user": {"token": "t"}}],
        "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
        "clusters": [{"name": "c",
                      "cluster": {"server": f"http://127.0.0.1:{server.server_port}"}}]}))
    return path
