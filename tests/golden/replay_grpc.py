"""Replays exchanges recorded from a real Nacos over gRPC against a musterd.

nacos-grpc.jsonl        the recordings: one line a step, grouped by `id`
grpc_scope.json         sequences that are not replayed, and why
grpc_differences.json   deliberate differences by sequence and step, each with a
                        reason and with what we do instead, which is checked
Everything else must be equal after masking what is volatile.
"""

import concurrent.futures
import json
import queue
import re
import threading
import time

import grpc

from harness.support.http_client import fetch
from harness.support.nacos_payload import decode, encode
from harness.support.server import SDK_OFFSET, wait_until

CALL_DEADLINE_S = 30
# Recorded times are a range, not a value: the recording machine was busy, and so
# may be ours. Later than this is wrong, and so is a retry that comes early.
LATE_FACTOR, LATE_EXTRA_S = 1.5, 15.0
EARLY_FACTOR, EARLY_FROM_S = 0.5, 1.0
ABSENT = object()
# The recording's window for merging pushes; ours is shorter by default.
WINDOW_MS = 500


# -- one TCP connection -----------------------------------------------------------

class Stream:
    """A bidirectional stream; what comes in goes to the connection's inbox.

    Detections are answered at once if `alive`: recorded ones were answered when
    their turn came, sometimes too late, which is of no interest where liveness is
    not what a sequence is about.
    """

    def __init__(self, channel, inbox, alive):
        self.alive = alive
        self.outbox = queue.Queue()
        self.ended = threading.Event()
        self.status = None
        method = channel.stream_stream("/BiRequestStream/requestBiStream")
        self.call = method(iter(self.outbox.get, None))
        threading.Thread(target=self._read, args=(inbox,), daemon=True).start()

    def _read(self, inbox):
        try:
            for message in self.call:
                kind, body = decode(message)
                if self.alive and kind == "ClientDetectionRequest":
                    self.outbox.put(encode("ClientDetectionResponse", {}, "", json.dumps(
                        {"resultCode": 200, "requestId": body["requestId"]}).encode()))
                else:
                    inbox.put((time.monotonic(), kind, body))
            self.status = "OK"
        except grpc.RpcError as error:
            self.status = error.code().name
        self.ended.set()

    def half_close(self):
        self.outbox.put(None)


class Connection:
    def __init__(self, address, alive):
        self.alive = alive
        self.channel = grpc.insecure_channel(address, options=[
            ("grpc.use_local_subchannel_pool", 1),
            ("grpc.max_send_message_length", -1),
            ("grpc.max_receive_message_length", -1)])
        self.request = self.channel.unary_unary("/Request/request")
        self.inbox = queue.Queue()
        self.streams = []
        self.answers = []
        self.ids = {}      # recorded request id -> the one we received
        self.last_push = self.last_answer = None
        self.id = None     # the server's name for this connection

    def call(self, payload):
        try:
            self.answers.append(decode(self.request(payload, timeout=CALL_DEADLINE_S)))
        except grpc.RpcError as error:
            self.answers.append((f"{error.code().name}: {error.details()}", None))

    def await_set_up(self):
        """Not every set-up is answered: until the server knows the connection, or has
        ended the stream instead."""
        until = time.monotonic() + CALL_DEADLINE_S
        ask = encode("HealthCheckRequest", {}, "", b"{}")
        while time.monotonic() < until and not self.streams[-1].ended.wait(0.02):
            try:
                if decode(self.request(ask, timeout=CALL_DEADLINE_S))[1]["resultCode"] == 200:
                    return
            except grpc.RpcError:
                return

    def open_stream(self):
        self.streams.append(Stream(self.channel, self.inbox, self.alive))
        return self.streams[-1]

    def close(self):
        for stream in self.streams:
            stream.half_close()
        self.channel.close()


# -- comparing --------------------------------------------------------------------

def mask(value, path):
    """Replaces what `path` (a.b[].c, optionally `(order)`) names."""
    if path.endswith("(order)"):
        change(value, path[:-len("(order)")].strip().split("."),
               lambda found: sorted(found, key=lambda x: json.dumps(x, sort_keys=True))
               if isinstance(found, list) else found)
    else:
        change(value, path.split("."), lambda found: "<volatile>")


def change(value, parts, how):
    name, many = re.match(r"(.*?)(\[\])?$", parts[0]).groups()
    if not isinstance(value, dict) or name not in value:
        return
    if len(parts) == 1:
        value[name] = how(value[name])
        return
    for inner in (value[name] or []) if many else [value[name]]:
        change(inner, parts[1:], how)


def look(value, path):
    for part in path.split("."):
        if not isinstance(value, dict) or part not in value:
            return ABSENT
        value = value[part]
    return value


def drop(value, path):
    *front, last = path.split(".")
    for part in front:
        value = value.get(part, {}) if isinstance(value, dict) else {}
    if isinstance(value, dict):
        value.pop(last, None)


def masked(body, volatile):
    body = json.loads(json.dumps(body))
    if isinstance(body, dict) and str(body.get("message", "")).startswith("Cannot invoke"):
        body["message"] = "<null pointer>"
    for path in volatile:
        mask(body, path)
    return body


class Mismatch(Exception):
    """Something else than recorded came."""


class Replay:
    """One sequence against one server."""

    def __init__(self, steps, differences, everywhere, http, window_ms, verbose):
        self.steps, self.differences, self.everywhere = steps, differences, everywhere
        host, _, port = http.partition(":")
        self.http, self.sdk, self.verbose = http, f"{host}:{int(port) + SDK_OFFSET}", verbose
        self.widened_s = (window_ms - WINDOW_MS) / 1000
        self.alive = not steps[0]["id"].startswith("live-")
        self.connections = {}
        self.connection_ids = {}  # recorded one -> ours
        self.at = {}           # step -> when it was done
        self.caused = {}       # step -> when the last call up to it began
        self.problems = []

    def connection(self, name):
        if name not in self.connections:
            self.connections[name] = Connection(self.sdk, self.alive)
        return self.connections[name]

    def run(self):
        try:
            called = time.monotonic()
            for step in self.steps:
                if step["direction"] == "call":
                    called = time.monotonic()
                self.caused[step["step"]] = called
                try:
                    self.do(step)
                except Mismatch as problem:
                    self.problems.append(f"{step['id']} step {step['step']}: {problem}")
                self.at[step["step"]] = time.monotonic()
        finally:
            for connection in self.connections.values():
                connection.close()

    def do(self, step):
        if self.alive and step["type"].startswith("ClientDetection") \
                and step["direction"].startswith("stream"):
            return
        listed = self.differences.get(str(step["step"]))
        if listed and "instead" not in listed:   # this step is not done at all
            return
        if listed and "do" in listed["instead"]:
            step = {**step, **listed["instead"]["do"]}
        if self.verbose:
            print(step["id"], step["step"], step["connection"], step["direction"],
                  step["type"], flush=True)
        how = step["direction"].replace("-", "_")
        if step["connection"] == "http":
            how = "http_" + how
        getattr(self, "on_" + how)(step, listed and listed["instead"])

    # -- what we do

    def on_call(self, step, _):
        connection = self.connection(step["connection"])
        connection.call(self.payload(step))
        end = time.monotonic() + CALL_DEADLINE_S
        while ("until" in step and time.monotonic() < end
               and (connection.answers[-1][1] or {}).get(step["until"]) is False):
            connection.answers.pop()
            time.sleep(0.05)
            connection.call(self.payload(step))
        assert not connection.answers[-1][0].startswith("UNAVAILABLE"), connection.answers[-1][0]

    def on_stream_out(self, step, _):
        connection = self.connection(step["connection"])
        body = step.get("body")
        if isinstance(body, dict) and body.get("requestId") in connection.ids:
            step = {**step, "body": {**body,
                                     "requestId": connection.ids[body["requestId"]]}}
        second = "second stream" in step.get("note", "")
        if second or not connection.streams:
            connection.open_stream()
        connection.streams[-1].outbox.put(self.payload(step))
        if step["type"] == "ConnectionSetupRequest":
            connection.await_set_up()

    def on_note(self, step, _):
        note = step.get("note", "")
        streams = self.connection(step["connection"]).streams
        if "half-clos" in note:
            streams[-1].half_close()
        elif "cancels the stream" in note:
            self.end(self.connection(step["connection"]), streams[-1].call.cancel)

    def on_close(self, step, _):
        connection = self.connections.pop(step["connection"])
        self.end(connection, connection.close)

    def admin_data(self, path, **query):
        """Empty if the server does not know the client or the service."""
        answer = fetch("GET", f"http://{self.http}/nacos/v3/admin/{path}", query=query,
                       timeout_s=CALL_DEADLINE_S)
        return [] if answer.status == 404 else answer.ok().json["data"] or []

    def end(self, connection, how):
        """Returns when the server has dropped the connection and its instances."""
        services = [{key: each[key] for key in ("namespaceId", "groupName", "serviceName")}
                    for each in self.admin_data("ns/client/publish/list",
                                                clientId=connection.id or "none")]
        how()

        def is_gone():
            return connection.id not in self.admin_data("core/loader/current") and all(
                publisher["clientId"] != connection.id for service in services
                for publisher in self.admin_data("ns/client/service/publisher/list", **service))

        wait_until(is_gone, CALL_DEADLINE_S, "the server has dropped the connection", 0.05)

    def payload(self, step):
        text = step["bodyText"] if "bodyText" in step else json.dumps(
            step.get("body"), separators=(",", ":"))
        fill = step.get("fill")
        if fill:
            text = text.replace(fill["placeholder"], fill["char"] * fill["count"])
        return encode(step["type"], step["headers"], step["clientIp"], text.encode())

    # -- what must come

    def on_answer(self, step, instead):
        kind, body = self.connection(step["connection"]).answers.pop(0)
        if kind == "ServerCheckResponse" and step.get("body"):
            self.connection_ids[step["body"]["connectionId"]] = body["connectionId"]
            self.connection(step["connection"]).id = body["connectionId"]
        expected = step.get("type") or self.status_text(step["status"])
        self.compare(step, instead, expected, kind, body)

    @staticmethod
    def status_text(recorded):
        """`ResourceExhausted: text` as Python's gRPC spells it."""
        code, _, text = recorded.partition(": ")
        return re.sub(r"(?<!^)(?=[A-Z])", "_", code).upper() + ": " + text

    def compare(self, step, instead, kind, got_kind, got):
        body = step.get("body")
        if instead:
            kind = instead.get("type", kind)
            body = instead.get("body", body)
            if "members" in instead:
                body = {**body, **instead["members"]}
                body = {k: v for k, v in body.items() if v != "<absent>"}
        if got_kind != kind:
            raise Mismatch(f"expected {kind}, got {got_kind} {brief(got)}")
        if got is None:
            return
        got, body = json.loads(json.dumps(got)), json.loads(self.respell(json.dumps(body)))
        self.apply_everywhere(kind, got, body)
        volatile = step["volatile"] + (instead or {}).get("volatile", [])
        left, right = masked(got, volatile), masked(body, volatile)
        if left != right:
            raise Mismatch(f"{kind}\n    expected {brief(right)}\n    got      {brief(left)}")

    def respell(self, text):
        for rule in self.everywhere:
            if "recorded" in rule:
                text = text.replace(rule["recorded"], rule["instead"])
        return text

    def apply_everywhere(self, kind, got, body):
        for rule in self.everywhere:
            if "path" not in rule or rule.get("type", kind) != kind:
                continue
            found = look(got, rule["path"])
            if found is ABSENT and look(body, rule["path"]) is ABSENT:
                continue
            if found != rule.get("instead", found):
                raise Mismatch(f"{rule['path']} should be {rule['instead']}: {brief(got)}")
            drop(got, rule["path"])
            drop(body, rule["path"])

    def since(self, step):
        return self.at[step["after_step"]] if step.get("after_step") in self.at \
            else time.monotonic()

    @staticmethod
    def seconds(step, instead):
        """After how long it is expected, from `since`."""
        return (instead or {}).get("after_ms", step.get("after_ms", 0)) / 1000

    def on_stream_in(self, step, instead):
        connection = self.connection(step["connection"])
        if instead and instead.get("nothing"):
            return
        if first := (instead or {}).get("preceded"):    # by a push that differs so
            push = json.loads(json.dumps(step).replace(first["recorded"], first["instead"]))
            self.on_silence(step, {"push": push})
        recorded_s = self.seconds(step, instead)
        begin = self.since(step)
        late = begin + self.widened_s + max(recorded_s * LATE_FACTOR, recorded_s + LATE_EXTRA_S)
        wanted = (instead or {}).get("type", step["type"])
        came, kind, body = self.take(connection, late)
        if kind is None:
            raise Mismatch(f"no {wanted} within {late - begin:.1f} s")
        if step.get("body", {}).get("requestId"):
            connection.ids[step["body"]["requestId"]] = body.get("requestId")
        self.compare(step, instead, step["type"], kind, body)
        connection.last_answer = {"requestId": body.get("requestId")}
        again = {**body, "requestId": None} == connection.last_push
        connection.last_push = {**body, "requestId": None}
        # The server's timer started after the call began, however late its answer was read.
        waited_s = came - self.caused.get(step.get("after_step"), begin)
        if again and recorded_s >= EARLY_FROM_S and waited_s < recorded_s * EARLY_FACTOR:
            raise Mismatch(f"{kind} after {waited_s:.1f} s, recorded {recorded_s:.1f} s")

    @staticmethod
    def take(connection, until):
        """The next push, or three times None."""
        try:
            return connection.inbox.get(timeout=max(0.0, until - time.monotonic()))
        except queue.Empty:
            return None, None, None

    def on_silence(self, step, instead):
        connection = self.connection(step["connection"])
        if instead:    # we push where Nacos was silent
            self.on_stream_in({**step, **instead["push"]}, None)
            connection.streams[-1].outbox.put(encode("Response", {}, "", json.dumps(
                {"resultCode": 200, **connection.last_answer}).encode()))
            return
        until = self.since(step) + self.widened_s + step.get("after_ms", 0) / 1000
        _, kind, body = self.take(connection, until)
        if kind is not None:
            raise Mismatch(f"expected silence, got {kind} {brief(body)}")

    def on_stream_end(self, step, instead):
        if instead and instead.get("nothing"):
            return
        streams = self.connection(step["connection"]).streams
        wanted = step["status"].partition(" ")[0].partition(":")[0].upper()
        wanted = "CANCELLED" if wanted == "CANCELED" else wanted
        if instead:
            wanted = instead.get("status", wanted)
        begin = self.since(step)
        recorded_s = self.seconds(step, instead)
        late = begin + max(recorded_s * LATE_FACTOR, recorded_s + LATE_EXTRA_S)
        stream = streams[(instead or {}).get("stream", -1)]
        if not stream.ended.wait(max(0.0, late - time.monotonic())):
            raise Mismatch(f"the stream did not end within {late - begin:.1f} s")
        if stream.status != wanted:
            raise Mismatch(f"the stream ended with {stream.status}, expected {wanted}")

    # -- the HTTP side of a sequence

    def on_http_call(self, step, _):
        method, _, path = step["type"].partition(" ")
        for recorded, here in self.connection_ids.items():
            path = path.replace(recorded, here)
        # The answer may wait for what a stream says in the next steps.
        pool = concurrent.futures.ThreadPoolExecutor(1)
        self.http_answer = pool.submit(fetch, method, f"http://{self.http}{path}",
                                       timeout_s=CALL_DEADLINE_S)
        pool.shutdown(wait=False)

    def on_http_answer(self, step, instead):
        answer = self.http_answer.result()
        status, text = answer.status, answer.text
        wanted = (instead or {}).get("status", step["status"])
        if str(status) != wanted:
            raise Mismatch(f"HTTP {status} {text[:200]}, expected {wanted}")
        try:
            body = json.loads(text)
        except ValueError:
            body = text
        self.compare(step, instead, step["type"], step["type"], body)


def brief(value):
    text = json.dumps(value, ensure_ascii=False)
    return text if len(text) < 1500 else text[:1500] + "…"
