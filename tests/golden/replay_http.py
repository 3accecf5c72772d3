"""Replays recorded Nacos exchanges against a server and compares.

The records (nacos-http.jsonl, README.md) are of a real Nacos 3.1. Every answer
has to equal the recorded one after masking what is volatile. Differences made on
purpose stand with their reason in http_differences/: each says exactly what is
answered instead, and that is then compared. The store of the server has to be empty
at the start.
"""

import copy
import fnmatch
import http.client
import json
import re
import time
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

from golden import http2
from harness.support.archives import MULTIPART, multipart, unzipped, zipped
from harness.support.server import wait_until

CONTEXT = "/nacos"
# Waits that the recorded server needed only because it applies writes late.
SETTLE_MIN_MS = 5000
TIMEOUT_S = 40
MASK = "<volatile>"
TRACKED = {
    "allow", "cache-control", "config-type", "content-disposition", "content-md5",
    "content-security-policy", "content-type", "encrypted-data-key", "expires",
    "isbeta", "last-modified", "location", "pragma", "probe-modify-response",
    "probe-modify-response-new", "tag"}


# -- requests ------------------------------------------------------------------

def expand(value, kept):
    """`{"repeat","times"}` and `${name}` in a parameter's value."""
    if isinstance(value, dict) and "repeat" in value:
        return value["repeat"] * value["times"]
    if isinstance(value, str):
        return re.sub(r"\$\{(\w+)\}", lambda m: str(kept.get(m[1], m[0])), value)
    return value


def encode(pairs, kept):
    return urllib.parse.urlencode({k: expand(v, kept) for k, v in pairs.items()})


class Answer:
    def __init__(self, status, headers, body):
        self.status, self.headers = status, headers
        # An archive is compared as the JSON of its files' names and contents.
        self.body = json.dumps(unzipped(body)) if body.startswith(b"PK\3\4") else body.decode()


def over_http1(address, method, target, headers, body):
    connection = http.client.HTTPConnection(address, timeout=TIMEOUT_S)
    try:
        connection.putrequest(method, target, skip_accept_encoding=True)
        for name, value in headers.items():
            connection.putheader(name, value)
        connection.putheader("Content-Length", str(len(body)))
        connection.endheaders(body)
        reply = connection.getresponse()
        return Answer(reply.status, {k.lower(): v for k, v in reply.getheaders()},
                      reply.read())
    finally:
        connection.close()


def over_http2(address, method, target, headers, body):
    """By libcurl: Python's library has no HTTP/2."""
    response = http2.request(method, f"http://{address}{target}", headers, body, TIMEOUT_S)
    head, _, text = response.partition(b"\r\n\r\n")
    status, *fields = head.decode("latin-1").split("\r\n")
    return Answer(int(status.split()[1]), dict(f.split(": ", 1) for f in fields), text)


def files_of(entries):
    return {entry["name"]: entry["content"] for entry in entries}


def part_of(value):
    if isinstance(value, str):
        return value
    return zipped(files_of(value["zip"])) if "zip" in value else value["text"].encode()


def send(server, line, kept):
    target = urllib.parse.quote(line["path"])
    if line["query"]:
        target += "?" + encode(line["query"], kept)
    headers, body = dict(line["headers"]), b""
    if line["form"] is not None:
        body = encode(line["form"], kept).encode()
        headers.setdefault("Content-Type", "application/x-www-form-urlencoded")
    elif "multipart" in line:
        body = multipart({name: part_of(value) for name, value in line["multipart"].items()})
        headers["Content-Type"] = MULTIPART
    elif "json" in line:
        text = line["json"]
        body = expand(text if isinstance(text, str) else json.dumps(text), kept).encode()
        headers.setdefault("Content-Type", "application/json")
    return server(line["method"], target, headers, body)


# -- JSON by pointer -------------------------------------------------------------

def places(document, pointer):
    """(container, key) of everything a pointer with `*` names, if it is there."""
    words = [w.replace("~1", "/").replace("~0", "~")
             for w in pointer.split("/")[1:]]
    level = [document]
    for depth, word in enumerate(words):
        found = []
        for node in level:
            if isinstance(node, list):
                keys = range(len(node)) if word == "*" else [int(word)]
                keys = [k for k in keys if k < len(node)]
            elif isinstance(node, dict):
                keys = list(node) if word == "*" else [word]
            else:
                continue
            found += [(node, k) for k in keys]
        if depth == len(words) - 1:
            return found
        level = [n[k] for n, k in found if isinstance(n, list) or k in n]
    return []


def sort_key(value):
    return json.dumps(value, sort_keys=True)


def unordered(value):
    """Lists of texts and of instances have no order: sorted here."""
    if isinstance(value, dict):
        return {k: unordered(v) for k, v in value.items()}
    if not isinstance(value, list):
        return value
    items = [unordered(v) for v in value]
    if all(isinstance(i, str) for i in items) or all(
            isinstance(i, dict) and "ip" in i for i in items):
        items.sort(key=sort_key)
    return items


# -- what is expected ------------------------------------------------------------

def below_context(path):
    return path[len(CONTEXT):] or "/" if path.startswith(CONTEXT) else path


def parse(text):
    """The JSON object or list in `text`, else None."""
    if not text.lstrip().startswith(("{", "[")):
        return None
    try:
        return json.loads(text)
    except ValueError:
        return None


class Expected:
    """The recorded answer, changed by what was decided otherwise."""

    def __init__(self, line):
        self.status = line["status"]
        self.headers = {k: v for k, v in line["answer_headers"].items()}
        self.text = line.get("body") or ""
        self.json = files_of(line["zip"]) if "zip" in line else parse(self.text)
        self.volatile = list(line["volatile"])

    def apply(self, change):
        self.status = change.get("status", self.status)
        for name, value in change.get("headers", {}).items():
            if value is None:
                self.headers.pop(name, None)
            else:
                self.headers[name] = value
        self.volatile += change.get("volatile", [])
        if "body" in change:
            self.text, self.json = change["body"], None
        if "json" in change:
            self.json = copy.deepcopy(change["json"])
        for pointer, value in change.get("set", {}).items():
            self._set(pointer, value)
        for pointer in change.get("remove", []):
            for node, key in places(self.json, pointer):
                if isinstance(node, list) or key in node:
                    del node[key]

    def _set(self, pointer, value):
        for node, key in places(self.json, pointer):
            value = copy.deepcopy(value)
            if isinstance(value, dict) and "copy" in value:
                node[key] = node[value["copy"]]
            elif isinstance(value, dict) and "format" in value:
                node[key] = value["format"].format(**node)
            else:
                node[key] = value


class Differences:
    def __init__(self, paths):
        files = [json.loads(path.read_text()) for path in paths]
        self.rules = [rule for data in files for rule in data["rules"]]
        self.steps = {(d["id"], d["step"]): d for data in files for d in data["differences"]}
        self.used = set()
        for change in [*self.rules, *self.steps.values()]:
            if not change.get("reason"):
                raise ValueError(f"a difference without a reason: {change}")

    def expected(self, line):
        wanted = Expected(line)
        for index, rule in enumerate(self.rules):
            if self._matches(rule, line, wanted):
                self.used.add(index)
                wanted.apply(rule)
        step = (line["id"], line["step"])
        if step in self.steps:
            self.used.add(step)
            wanted.apply(self.steps[step])
        return wanted

    @staticmethod
    def _matches(rule, line, wanted):
        kind = "json" if wanted.json is not None or wanted.text in (
            "true", "false") else "text"
        return (any(fnmatch.fnmatch(below_context(line["path"]), p)
                    for p in rule["paths"])
                and line["method"] in rule.get("methods", [line["method"]])
                and wanted.status in rule.get("statuses", [wanted.status])
                and kind == rule.get("recorded_body", kind)
                and (not rule.get("only_empty") or wanted.text == "")
                and all(wanted.headers.get(k) == v for k, v in
                        rule.get("recorded_headers", {}).items()))


# -- comparing -------------------------------------------------------------------

def masked(document, pointers):
    document = copy.deepcopy(document)
    for pointer in pointers:
        for node, key in places(document, pointer):
            if isinstance(node, list) or key in node:
                node[key] = MASK
    return unordered(document)


def header_value(name, value):
    if name == "allow":
        return sorted(w.strip() for w in value.split(","))
    return value


def compare(line, wanted, got):
    """Sentences about what differs; empty = equal."""
    volatile = wanted.volatile
    pointers = [v for v in volatile if v.startswith("/")]
    faults = []
    if "status" not in volatile and wanted.status != got.status:
        faults.append(f"status {got.status}, expected {wanted.status}")
    for name in sorted(TRACKED & (set(wanted.headers) | set(got.headers))):
        there = (name in wanted.headers, name in got.headers)
        if there != (True, True):
            faults.append(f"header {name}: {got.headers.get(name)!r}, "
                          f"expected {wanted.headers.get(name)!r}")
        elif f"header:{name}" not in volatile and header_value(
                name, wanted.headers[name]) != header_value(name, got.headers[name]):
            faults.append(f"header {name}: {got.headers[name]!r}, "
                          f"expected {wanted.headers[name]!r}")
    if "body" in volatile or line.get("body_omitted"):
        return faults
    if wanted.json is None:
        if got.body != wanted.text:
            faults.append(f"body {got.body[:1500]!r}\n      expected {wanted.text[:1500]!r}")
        return faults
    document = parse(got.body)
    mine = masked(document, pointers) if document is not None else got.body
    theirs = masked(wanted.json, pointers)
    if mine != theirs:
        faults.append(f"body {json.dumps(mine, ensure_ascii=False)[:3000]}\n"
                      f"      expected {json.dumps(theirs, ensure_ascii=False)[:3000]}")
    return faults


# -- running ---------------------------------------------------------------------

class Replay:
    """One sequence against one server."""

    def __init__(self, server, differences):
        self.server, self.differences = server, differences
        self.kept, self.problems = {}, []

    def check(self, line, got):
        if faults := compare(line, self.differences.expected(line), got):
            self.problems += [f"step {line['step']}: {line['method']} {line['path']} "
                              f"query {line['query']} form {str(line['form'])[:300]} "
                              f"headers {line['headers']}", *faults]
        document = parse(got.body)
        for name, pointer in line.get("capture", {}).items():
            for node, key in places(document, pointer) if document else []:
                if isinstance(node, list) or key in node:
                    self.kept[name] = node[key]

    def held_by_server(self):
        text = self.server("GET", "/metrics", {}, b"").body
        return sum(map(float, re.findall(r"(?m)^muster_http_requests_held\S* (\S+)$", text)))

    def run(self, lines):
        waiting = {}
        with ThreadPoolExecutor(len(lines)) as pool:
            for line in sorted(lines, key=lambda l: l["step"]):
                if line.get("held"):
                    waiting[pool.submit(send, self.server, line, self.kept)] = line
                    wait_until(lambda: self.held_by_server() >= sum(not h.done() for h in waiting),
                               TIMEOUT_S, "the server holds the long poll", 0.02)
                else:
                    self.check(line, send(self.server, line, self.kept))
                for held in list(waiting):
                    if waiting[held]["answered_after_step"] == line["step"]:
                        self.check(waiting.pop(held), held.result())
                if line.get("settle_ms", 0) >= SETTLE_MIN_MS:
                    time.sleep(line["settle_ms"] / 1000)
        for held, line in waiting.items():
            self.check(line, held.result())
        return self.problems
