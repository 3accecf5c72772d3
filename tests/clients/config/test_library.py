"""The installed library, through its example, which is built outside the checkout."""

import json
import os
import shutil
import stat
from functools import partial
from pathlib import Path

from apis.conflux import shared
from clients.config.programs import release, running
from harness.support.api_nodes import MAX_WAIT_S, nodes
from harness.support.assertions import wait_equal
from harness.support.cluster import start_all
from harness.support.commands import run
from harness.support.server import ROOT

CONFIG = "acme/shop/prod/shop.json"
KEY = {"SNAPSHOT_KEY": "k" * 32}


def built_example(folder: Path) -> Path:
    cmake = partial(run, "cmake", env={**os.environ, "CMAKE_GENERATOR": "Ninja"})
    prefix, library = folder / "prefix", ROOT / "build/client"
    cmake("-S", ROOT / "tools/client", "-B", library)
    cmake("--build", library)
    cmake("--install", library, "--prefix", prefix)
    example = shutil.copytree(ROOT / "tools/client/example", folder / "example")
    cmake("-S", example, "-B", example / "build", f"-DCMAKE_PREFIX_PATH={prefix}")
    cmake("--build", example / "build")
    return Path(example, "build/shop")


def settings(pool: object, **more: object) -> str:
    return json.dumps({"db": {"pool": pool}, **more})


def check_starts_without_servers(shop: Path, folder: Path, urls: list[str]) -> None:
    snapshot = folder / "shop.snapshot"
    saved = snapshot.read_bytes()
    assert b"pool" not in saved and stat.S_IMODE(snapshot.stat().st_mode) == 0o600
    for env, content, cause in (
            ({}, saved, "onnect"), ({"SNAPSHOT_KEY": "short"}, saved, "must have 32 bytes"),
            ({"SNAPSHOT_KEY": "x" * 32}, saved, "has another key"),
            (KEY, saved[:40] + bytes([saved[40] ^ 1]) + saved[41:], "is damaged"),
            (KEY, saved[:20], "is not a snapshot")):
        snapshot.write_bytes(content)
        with running(shop, *urls, cwd=folder, env=env) as program:
            assert program.process.wait(MAX_WAIT_S) == 1
            program.says(cause)
    snapshot.write_bytes(saved)


def test_the_example_follows_a_cluster_through_failures() -> None:
    folder = shared.folder() / "library"
    shop = built_example(folder)
    with nodes(3, shared.SETTINGS, name="library") as cluster:
        urls, last = [node.url for node in cluster], cluster[-1]
        with running(shop, *urls, cwd=folder, env=KEY) as program:
            program.says("Shop pool=4 tax=0 open=1")
            release(last, CONFIG, settings(8, title="商店", tax=0.25, open=False))
            program.says("商店 pool=8 tax=0.25 open=0")
            release(last, CONFIG, settings(99), region="us")
            release(last, CONFIG, settings("many", title="Canary", open="no"), region="eu")
            program.says("Canary pool=4 tax=0 open=0")
            cluster[0].server.kill9()
            wait_equal(lambda: last.ask("GET", f"/api/v1/configs/{CONFIG}").status, 200)
            release(last, CONFIG, settings(16), region="eu")
            program.says("pool=16")
            assert program.output().count("pool=") == 4, program.output()
            assert program.process.stdin
            program.process.stdin.close()
            assert program.process.wait(MAX_WAIT_S) == 0
        for node in cluster[1:]:
            node.server.kill9()
        check_starts_without_servers(shop, folder, urls)
        with running(shop, *urls, cwd=folder, env=KEY) as program:
            program.says("starting from the snapshot")
            program.says("pool=16")
            start_all([node.server for node in cluster[1:]])
            release(last, CONFIG, settings(32), region="eu")
            program.says("pool=32")
