"""One config with all of its metadata takes each path that copies configs between processes.

The suites `datacenters` and `database` do the same for federation and SQL.
"""

import json
import tempfile
from pathlib import Path

import pytest

from apis.bridge.support import (
    CONCURRENCY,
    MAX_WAIT_S,
    PASSWORD,
    STRICT,
    Bridge,
    Registry,
    eventually,
    logged_in,
    nacos_at,
)
from harness.support.commands import attempt
from harness.support.config_fields import as_form, filled, stored_fields
from harness.support.http_client import fetch
from harness.support.restoring import musterctl, replace_by_backup
from harness.support.server import Server

pytestmark = [pytest.mark.concurrent(**CONCURRENCY), pytest.mark.process("failures")]


def fields_in(side: Registry, data_id: str = "a") -> dict[str, object] | None:
    return stored_fields(side.address, side.token, dataId=data_id, group="G",
                         tenant=side.namespace)


def test_no_path_loses_a_field() -> None:
    settings = {"bridge.enabled": "true", "storage.partitions": 2}
    with (logged_in(STRICT) as (_, old), Server(settings=settings, ready_s=MAX_WAIT_S) as server,
          tempfile.TemporaryDirectory() as folder):
        new = Registry(server.address)
        old.publish("migrated", "1", **as_form(filled())).ok()
        # It fails, because the stand-in for Nacos does not give away its user's password hash.
        attempt(Path(server.binary).with_name("musterctl"), "migrate", "--node", new.address,
            "--from", f"http://{old.address}/nacos", "--from-user", "nacos",
            input=PASSWORD + "\n", env={"HOME": folder})
        assert fields_in(new, "migrated") == filled()

        bridge = Bridge(new)
        bridge.add(nacos_at(old.address))
        old.publish("a", "1", **as_form(filled())).ok()
        eventually(lambda: fields_in(new), filled())
        bridge.call("POST", "/cutover").ok()
        new.publish("a", "2", **as_form(filled("2"))).ok()
        eventually(lambda: fields_in(old), filled("2"))
        old.publish("a", "3", **as_form(filled("3"))).ok()
        bridge.wait_for(conflicts=1)
        eventually(lambda: fields_in(old), filled("2"))
        bridge.call("POST", "/conflicts/apply", all="true").ok()
        eventually(lambda: (fields_in(new), fields_in(old)), (filled("3"), filled("3")))
        bridge.remove(force="true")

        deletion = fetch("POST", server.url("/muster/v1/changes", ""), {"action": "DELETE"},
                         query={"api": "nacos", "scope": "public", "config": "G/a"}).json["id"]
        assert fields_in(new) is None
        musterctl(server, "change", "revert", deletion, "--node", new.address)
        assert fields_in(new) == filled("3")

        new.publish("a", "4", **as_form(filled("4"))).ok()
        musterctl(server, "config", "put", "a", "-g", "G", "--file", __file__,
                  "--node", new.address)
        assert fields_in(new) == filled("4")
        history = json.loads(musterctl(server, "config", "history", "a", "-g", "G", "-o", "json",
                                       "--node", new.address))
        musterctl(server, "config", "rollback", "a", "-g", "G",
                  "--version", str(history[1]["version"]), "--node", new.address)
        assert (new.config("a"), fields_in(new)) == ("3", filled("3"))

        replace_by_backup(server)
        server.start()
        assert fields_in(new) == filled("3")

        archive = Path(folder, "export.zip")
        musterctl(server, "config", "export", archive, "--node", new.address)
        new.delete("a").ok()
        musterctl(server, "config", "import", archive, "--policy", "skip", "--node", new.address)
        # Nacos' archive format has no place for these, and Nacos must be able to import it.
        assert fields_in(new) == filled("3") | {"use": None, "effect": None, "schema": None}
