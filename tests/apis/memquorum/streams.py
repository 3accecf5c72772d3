"""Writes and reads MemQuorum streams."""

import itertools
from typing import Any

from apis.memquorum.clients import rpc
from harness.support.api_nodes import Node


def produce(node: Node, topic: str, *values: bytes, partition: int = 0) -> list[int]:
    return [rpc(node, "Produce", topic=topic, partition=partition, entry={"value": each}).offset
            for each in values]


def take(stream: Any, count: int) -> list[bytes]:
    return [entry.value for entry in itertools.islice(stream, count)]
