"""Asks a recorded question of DNS and compares. The places are the recording's own fields."""

import re
import socket
from collections.abc import Iterator
from typing import Any

from dns.edns import ECSOption
from dns.exception import DNSException
from dns.flags import DO, RD
from dns.flags import to_text as flags_text
from dns.message import from_wire, make_query
from dns.rcode import to_text as rcode_text

from golden.consul_compare import Difference, Line

SECTIONS = ("answer", "authority", "additional")
ANSWER_S = 15


def _packet(line: Line) -> bytes:
    query = make_query(line["name"], line["type"], line.get("class", "IN"),
                       flags=RD if line.get("rd", True) else 0)
    query.set_opcode(line.get("opcode", 0))
    if edns := line["edns"]:
        options = [ECSOption.from_text(edns["client_subnet"])] if "client_subnet" in edns else []
        query.use_edns(0, DO if edns.get("do") else 0, edns["size"], options=options)
    return query.to_wire()


def _exchange(packet: bytes, port: int, tcp: bool) -> bytes:
    with socket.socket(type=socket.SOCK_STREAM if tcp else socket.SOCK_DGRAM) as link:
        link.settimeout(ANSWER_S)
        link.connect(("127.0.0.1", port))
        if not tcp:
            link.send(packet)
            return link.recv(65535)
        link.sendall(len(packet).to_bytes(2) + packet)
        with link.makefile("rb") as stream:
            return stream.read(int.from_bytes(stream.read(2)))


def _fields(packet: bytes) -> dict[str, Any]:
    message = from_wire(packet, one_rr_per_rrset=True)
    edns = {"size": message.payload, "do": bool(message.ednsflags & DO),
            "options": [option.to_text() for option in message.options]}
    return {"rcode": rcode_text(message.rcode()), "flags": flags_text(message.flags).lower(),
            "question_echo": [question.to_text() for question in message.question],
            "edns_answer": edns if message.edns >= 0 else None,
            **{name: [record.to_text() for record in getattr(message, name)] for name in SECTIONS}}


def _masked(records: list[str], volatile: list[str]) -> list[str]:
    if "soa-serial" in volatile:
        records = [re.sub(r"( SOA \S+ \S+) \d+", r"\1 <serial>", each) for each in records]
    if "choice" in volatile:  # which instances is free, but none may come twice
        records = [re.sub(r"(10\.9\.7\.|golden-m| 90)\d+", r"\1N", each) for each in set(records)]
    return sorted(records) if "order" in volatile else records


def ask(line: Line, port: int) -> Iterator[Difference]:
    try:
        packet = _exchange(_packet(line), port, line["transport"] == "tcp")
        fields = _fields(packet)
    except (OSError, DNSException) as problem:
        yield Difference("exchange", "an answer", repr(problem))
        return
    for place, got in fields.items():
        expected = line.get(place)
        if place in SECTIONS:
            masked = (_masked(each, line.get("volatile", [])) for each in (line[place], got))
            expected, got = (f"{len(each)}: {'; '.join(each)}" for each in masked)
        if expected != got:
            yield Difference(place, expected, got)
    if "size" in line and abs(len(packet) - line["size"]) > line["size"] / 5:
        yield Difference("size", line["size"], len(packet))
