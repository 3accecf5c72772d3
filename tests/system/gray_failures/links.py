"""A network whose links can also delay packets, or drop large or random ones."""

import collections
import contextlib
import fcntl
import os
import select
import socket
import struct
import threading
import time
from collections.abc import Iterator, Sequence

from harness.support.assertions import in_background
from system.cluster.network import SUBNET, Namespaces, run

MTU = 1400
LOSS_PERCENT = 20
DROP_RULES = """
table inet drops {
  set narrow { type ipv4_addr; }
  set lossy { type ipv4_addr; }
  chain incoming {
    type filter hook input priority 0
    ip saddr @narrow meta length > %d drop
    ip saddr @lossy numgen random mod 100 < %d drop
  }
}
"""
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000
# Responses to the node's own probes arrive at higher ports.
CLIENT_RULES = """
table inet clients {
  chain incoming {
    type filter hook input priority 0
    ip saddr %s meta l4proto { tcp, udp } th dport < 32768 drop
  }
}
"""
DELAY_DEVICE = "delayed"
DELAYED_PACKETS_MAX = 10_000


class Links(Namespaces):
    """Nodes are named by their index, as in `Namespaces`."""

    def __init__(self, count: int) -> None:
        super().__init__(count)
        for _, _, inside in self.places:
            run(*inside, "nft", "-f", "-", text=DROP_RULES % (MTU, LOSS_PERCENT))

    def drop_large_packets(self, first: int, second: int) -> None:
        """The sender gets no ICMP message, so it never learns the MTU of the path."""
        for sender, receiver in ((first, second), (second, first)):
            self._add_sender("narrow", sender, receiver)

    def lose_packets(self, sender: int, receiver: int) -> None:
        self._add_sender("lossy", sender, receiver)

    def _add_sender(self, senders: str, sender: int, receiver: int) -> None:
        self._nft(self._pids[receiver], "add", "element", "inet", "drops", senders,
                  f"{{ {self.places[sender][0]} }}")

    def heal(self) -> None:
        super().heal()
        for pid in self._pids:
            for senders in ("narrow", "lossy"):
                self._nft(pid, "flush", "set", "inet", "drops", senders)

    @contextlib.contextmanager
    def without_clients(self, node: int) -> Iterator[None]:
        inside = self.places[node][2]
        run(*inside, "nft", "-f", "-", text=CLIENT_RULES % f"{SUBNET}.254")
        try:
            yield
        finally:
            run(*inside, "nft", "delete", "table", "inet", "clients")

    @contextlib.contextmanager
    def delayed(self, sender: int, receivers: Sequence[int], seconds: float) -> Iterator[None]:
        """Not every kernel has netem, and `Relayed` hides the sender's address from the other
        faults. The packets are therefore routed into a TUN device, and sent on from here."""
        host, _, inside = self.places[sender]
        # Closing the file removes the device and its routes.
        with open("/dev/net/tun", "r+b", buffering=0) as device:  # noqa: PTH123
            fcntl.ioctl(device, TUNSETIFF,
                        struct.pack("16sH22x", DELAY_DEVICE.encode(), IFF_TUN | IFF_NO_PI))
            run("ip", "link", "set", DELAY_DEVICE, "netns", self._pids[sender])
            # Responses still arrive on eth0.
            run(*inside, "sh", "-c", "echo 0 | tee /proc/sys/net/ipv4/conf/*/rp_filter")
            run(*inside, "ip", "link", "set", DELAY_DEVICE, "up")
            with in_background(lambda done: forward_later(device.fileno(), seconds, done)):
                for receiver in receivers:
                    run(*inside, "ip", "route", "add", self.places[receiver][0],
                        "dev", DELAY_DEVICE, "src", host)
                yield


def forward_later(device: int, seconds: float, done: threading.Event) -> None:
    waiting: collections.deque[tuple[float, bytes]] = collections.deque(maxlen=DELAYED_PACKETS_MAX)
    with socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW) as bridge:
        while not done.is_set():
            timeout_s = max(0.0, waiting[0][0] - time.monotonic()) if waiting else seconds
            if select.select([device], [], [], timeout_s)[0]:
                waiting.append((time.monotonic() + seconds, os.read(device, 1 << 16)))
            while waiting and waiting[0][0] <= time.monotonic():
                packet = waiting.popleft()[1]
                destination = socket.inet_ntoa(packet[16:20])
                # A new device also sends IPv6 router solicitations.
                if packet[0] >> 4 == 4 and destination.startswith(f"{SUBNET}."):
                    bridge.sendto(packet, (destination, 0))
