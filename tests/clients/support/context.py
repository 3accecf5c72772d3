"""What scenarios are written with: one SDK and the server, seen from outside."""

import json

from harness.support.http_client import fetch
from harness.support.server import wait_until

from .adapter import SdkError

GROUP = "DEFAULT_GROUP"
# As long as possible, but a notification that is lost must not be made up for in time by the end
# of a long poll (30 s), by the expiry of an instance (25 s or more) or by the next query of a
# subscriber (10 s).
CONFIG_DEADLINE_S = 25
LIST_DEADLINE_S = 20
PUSH_DEADLINE_S = 8


class Http:
    """The server as a script sees it: proof that does not come from the SDK. `token()`
    tells with which one it may ask."""

    def __init__(self, server, token=None):
        self._server, self._token = server, token

    def _request(self, method, path, **options):
        token = self._token() if self._token else ""
        return fetch(method, self._server.url(path), token=token, **options)

    def content(self, data_id):
        response = self._request("GET", "/v1/cs/configs", query={"dataId": data_id, "group": GROUP})
        return None if response.status == 404 else response.ok().text

    def publish(self, data_id, content):
        form = {"dataId": data_id, "group": GROUP, "content": content}
        assert self._request("POST", "/v1/cs/configs", form=form).ok().text == "true"

    def hosts(self, service):
        query = {"serviceName": service, "groupName": GROUP}
        return self._request("GET", "/v1/ns/instance/list", query=query).ok().json["hosts"]

    def register(self, service, ip, port, **more):
        form = {"serviceName": service, "groupName": GROUP, "ip": ip, "port": port, **more}
        assert self._request("POST", "/v1/ns/instance", form=form).ok().text == "ok"


class Context:
    def __init__(self, sdk, adapter, server, scenario, token=None):
        self.sdk, self.adapter, self.server = sdk, adapter, server
        self.scenario = scenario
        self.http = Http(server, token)

    def name(self, what="x"):
        return f"{self.sdk}.{self.scenario}.{what}"

    # -- config ---------------------------------------------------------------

    def publish(self, data_id, content, **more):
        return self.adapter.call("publish", dataId=data_id, group=GROUP, content=content,
                                 **more)

    def get(self, data_id, client="main"):
        return self.adapter.call("get", client, dataId=data_id, group=GROUP)

    def get_or(self, on_error, data_id, client="main"):
        try:
            return self.get(data_id, client)
        except SdkError:
            return on_error

    def remove(self, data_id):
        return self.adapter.call("remove", dataId=data_id, group=GROUP)

    def listen(self, data_id, client="main"):
        if self.sdk == "java1.4":
            # A key that is added while a poll is held waits for the end of that poll (30 s).
            client = f"{client}-{data_id}"
        self.adapter.call("listen", client, dataId=data_id, group=GROUP, tag=data_id)

    def heard(self, data_id):
        """Contents the listener was told; no content (absent at the start) left out."""
        return [each for each in self.adapter.events(data_id) if each]

    def await_heard(self, data_id, content, deadline_s=CONFIG_DEADLINE_S):
        self.adapter.await_event(data_id, lambda last: last == content, deadline_s,
                                 f"{data_id} = {content[:40]!r} ({len(content)} characters)")

    # -- naming ---------------------------------------------------------------

    def register(self, service, instance, client="main", op="register"):
        done = self.adapter.call(op, client, service=service, group=GROUP, instance=instance)
        expect_equal(done, True, op)
        return done

    def deregister(self, service, instance, client="main"):
        self.register(service, instance, client, "deregister")

    def hosts(self, service, healthy=None):
        try:
            return self.adapter.call("list", service=service, group=GROUP, healthy=healthy)
        except SdkError:  # Go's SelectInstances calls an empty list an error
            return []

    def await_hosts(self, service, instances, healthy=None):
        wanted = sorted(map(essence, instances))
        last = []

        def there():
            last[:] = sorted(map(essence, self.hosts(service, healthy)))
            return last == wanted

        wait_until(there, LIST_DEADLINE_S,
                   lambda: f"list of {service} (healthy={healthy}) is {wanted}; last: {last}")

    def subscribe(self, service, client):
        self.adapter.call("subscribe", client, service=service, group=GROUP, tag=service)

    def await_told(self, service, instances, deadline_s):
        wanted = sorted(map(essence, instances))
        return self.adapter.await_event(
            service, lambda last: sorted(map(essence, last)) == wanted, deadline_s,
            f"{service} = {wanted}")


def expect(condition, text):
    if not condition:
        raise AssertionError(text)


def expect_equal(got, wanted, what):
    expect(got == wanted, f"{what}: got {str(got)[:300]!r}, wanted {str(wanted)[:300]!r}")


def instance(ip, port=8080, **changes):
    return {"ip": ip, "port": port, "weight": 1.0, "healthy": True, "enabled": True,
            "ephemeral": True, "cluster": "DEFAULT", "metadata": {}, **changes}


def essence(host):
    """What must arrive at the other end of the wire, comparable."""
    metadata = json.dumps(host["metadata"] or {}, sort_keys=True)
    return (host["ip"], host["port"], float(host["weight"]), host["healthy"],
            host["enabled"], host["ephemeral"], host["cluster"], metadata)


def refused(call):
    """True if the SDK says false or fails; an SDK may check before it sends."""
    try:
        return call() is not True
    except SdkError:
        return True
