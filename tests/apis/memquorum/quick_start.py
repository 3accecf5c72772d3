"""The curl lines of MemQuorum's README.md and MICROSERVICES.md, word for word but for the port."""

import json
import os
import re
from typing import Any

from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.commands import run

WAS_SET = {"success": True, "message": "Value set successfully"}
SET_HELLO = """curl -X POST "http://localhost:8080/api/v1/memory/set" \\
  -H "Content-Type: application/json" \\
  -d '{"userId": "test", "key": "hello", "value": "world"}'"""
SET = """curl -X POST "http://localhost:8080/api/v1/memory/set" \\
  -H "Content-Type: application/json" \\
  -d '{"userId": "user123", "key": "profile", "value": "John Doe"}'"""
GET = """curl -X POST "http://localhost:8080/api/v1/memory/get" \\
  -H "Content-Type: application/json" \\
  -d '{"userId": "user123", "key": "profile"}'"""
DELETE = """curl -X POST "http://localhost:8080/api/v1/memory/delete" \\
  -H "Content-Type: application/json" \\
  -d '{"userId": "user123", "key": "profile"}'"""
LIST = """curl -X POST "http://localhost:8080/api/v1/memory/list" \\
  -H "Content-Type: application/json" \\
  -d '{"userId": "user123", "pattern": "*"}'"""
SET_BY_PATH = """curl -X POST http://localhost:8080/api/v1/memory/users/user123/keys/mykey \\
  -H "Content-Type: application/json" \\
  -d '{"value": "myvalue"}'"""
GET_BY_PATH = "curl http://localhost:8080/api/v1/memory/users/user123/keys/mykey"
DELETE_BY_PATH = "curl -X DELETE http://localhost:8080/api/v1/memory/users/user123/keys/mykey"
LIST_BY_PATH = "curl http://localhost:8080/api/v1/memory/users/user123/keys?pattern=my*"
HEALTH = 'curl "http://localhost:8080/api/v1/memory/health"'
SHARDS = 'curl "http://localhost:8080/api/v1/memory/shards"'
STATUS = "curl http://localhost:8080/api/v1/memory/cluster/status"
ACTUATOR = "curl http://localhost:8081/actuator/health"
LOG_LEVEL = """\
curl -X POST "http://localhost:8080/actuator/loggers/com.github.sydowma.memquorum" \\
  -H "Content-Type: application/json" \\
  -d '{"configuredLevel": "DEBUG"}'"""
SHUTDOWN = 'curl -X POST "http://localhost:8080/api/v1/admin/shutdown"'
TRANSFER = 'curl -X POST "http://localhost:8080/api/v1/admin/transfer-leadership"'


def curl(node: Node, line: str) -> Any:
    line = re.sub(r"localhost:808[01]", f"localhost:{node.http_port}", line)
    output = run("bash", "-c", line, timeout_s=MAX_WAIT_S, env={"PATH": os.environ["PATH"]})
    return json.loads(output or "null")


def says(node: Node, line: str, wanted: Any) -> None:
    got = curl(node, line)
    assert got == wanted, f"{line}: {got}, not {wanted}"


def write(node: Node) -> None:
    for line in (SET_HELLO, SET, SET_BY_PATH):
        says(node, line, WAS_SET)


def read(node: Node) -> None:
    says(node, GET, {"value": "John Doe", "found": True})
    says(node, GET_BY_PATH, {"value": "myvalue", "found": True})
    says(node, LIST, {"keys": ["mykey", "profile"]})
    says(node, LIST_BY_PATH, {"keys": ["mykey"]})


def delete(node: Node, reader: Node) -> None:
    for line, then in ((DELETE, GET), (DELETE_BY_PATH, GET_BY_PATH)):
        says(node, line, {"success": True})
        says(reader, then, {"found": False})
        says(node, line, {"success": False})
    says(reader, LIST, {"keys": []})


def look_around(node: Node, members: int, shards: int) -> None:
    health = curl(node, HEALTH)
    assert isinstance(health.pop("timestamp"), int)
    assert health == {"status": "healthy", "service": "MemQuorum API Gateway"}, health
    status = curl(node, STATUS)
    assert isinstance(status.pop("timestamp"), int)
    assert status == {"totalNodes": members, "activeConnections": members - 1,
                      "totalShards": shards}, status
    assert [each["shard"] for each in curl(node, SHARDS)["shards"]] == list(range(shards))
    says(node, ACTUATOR, {"status": "UP"})
