"""Several named administrators in a cluster."""

import json
from urllib.parse import quote

from harness.support.api_nodes import MAX_WAIT_S, nodes
from harness.support.assertions import at_once, wait_equal
from harness.support.http_client import Response, fetch
from harness.support.server import Server, wait_until
from system.strict.fixtures import PASSWORD, log_in
from system.strict.test_password_reset import SETTINGS, accepts, reset


def set_role(server: Server, token: str, method: str, name: str) -> Response:
    return fetch(method, server.url("/muster/v1/administrators", ""), query={"username": name},
                 token=token)


def nacos_call(server: Server, token: str, method: str, kind: str, **query: str) -> Response:
    return fetch(method, server.url(f"/v3/auth/{kind}"), query=query, token=token)


def test_named_administrators_replace_the_first() -> None:
    with nodes(2, SETTINGS, name="administrators") as members:
        first, second = (each.server for each in members)
        founder = wait_until(lambda: log_in(first), MAX_WAIT_S, "there is an administrator")
        for name in ("ann", "张三"):
            nacos_call(first, founder, "POST", "user", username=name, password=PASSWORD).ok()
        ann, zhang = (log_in(first, user=quote(name)) for name in ("ann", "张三"))
        for token, name, status in (("", "ann", 401), (ann, "ann", 403), (founder, "Ann", 404),
                                    (founder, "", 400), (founder, "x" * 300, 400)):
            assert set_role(first, token, "POST", name).status == status, name
        assert "the last administrator" in set_role(first, founder, "DELETE", "nacos").text
        assert [set_role(first, founder, "POST", "ann").ok().json["changed"]
                for _ in range(2)] == [True, False]
        assert accepts(first, ann)
        wait_equal(lambda: accepts(second, ann), True)

        # Nacos' routes behave as in Nacos.
        for method, kind, query in (("POST", "role", {"role": "ROLE_ADMIN", "username": "张三"}),
                                    ("DELETE", "role", {"role": "ROLE_ADMIN", "username": "ann"}),
                                    ("DELETE", "user", {"username": "ann"})):
            assert nacos_call(first, founder, method, kind, **query).status == 400

        set_role(second, ann, "POST", "张三").ok()
        set_role(first, ann, "DELETE", "nacos").ok()
        assert not accepts(first, founder)
        nacos_call(first, ann, "DELETE", "user", username="nacos").ok()

        # Two who leave at the same moment cannot leave the cluster without an administrator.
        statuses = at_once([lambda: set_role(first, ann, "DELETE", "ann").status,
                            lambda: set_role(second, zhang, "DELETE", "张三").status])
        assert statuses.count(200) == 1, statuses
        remaining = "张三" if statuses[0] == 200 else "ann"
        first.restart()
        assert f"The administrators are: {remaining}\n" in reset(first, "nacos", 1)
        password = reset(first, remaining)
        assert accepts(first, log_in(first, password, quote(remaining)))
        assert not log_in(first), "security.initial-admin-password has brought nacos back"

        first.stop(MAX_WAIT_S)
        records = map(json.loads, (first.data / "audit/audit.log").read_text().splitlines())
        assert ("ann", "delete", "username=nacos role=ROLE_ADMIN") in [
            (record["user"], record["operation"], record["detail"]) for record in records
            if record.get("resource") == "console/roles" and record["outcome"] == "ok"]
