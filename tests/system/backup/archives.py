"""Builds backup archives byte by byte."""

from harness.support.nacos_payload import field

FIRST_LINE = b"muster archive 1\n"
SECRETS = 44


def crc32c(data: bytes, before: int = 0) -> int:
    crc = before ^ 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


def framed(*contents: bytes) -> list[bytes]:
    """Written here a second time, so that a change of the format does not pass unnoticed."""
    out, crc = [FIRST_LINE], 0
    for content in (*contents, b""):
        out.append(b"")
        for piece in (len(content).to_bytes(4), content):
            crc = crc32c(piece, crc)
            out[-1] += piece + crc.to_bytes(4)
    return out


def part(*secrets: bytes) -> bytes:
    """A pb.SnapshotPart that is the first and the last one."""
    rows = b"".join(field(2, bytes([8, SECRETS]) + field(2, name + b"\0\1")
                          + field(3, field(1, b"value"))) for name in secrets) + b"\x18\1"
    return field(1, rows) + b"\x15" + crc32c(rows).to_bytes(4, "little")


MANIFEST = (b"version 0.2.0\ndata-format 1\ncommand-set 4\ntime 1700000000000\n"
            b"term 7 index 5000\nterm 3 index 60")
