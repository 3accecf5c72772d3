"""Whom the status of a cluster blames."""

import dataclasses
import re
from collections.abc import Iterator

from system.cluster.network import PORT, SUBNET

ADDRESS = re.compile(rf"{re.escape(SUBNET)}\.\d+:{PORT}")
LINK_BROKEN, UNFIT, SILENT = "link_broken", "member_unfit", "member_silent"
DAMAGED = "replica_damaged"
# Once a silent member is DOWN, this warning names it.
DOWN = "too_few_voters"
# The address of a member, or those of both ends of a link.
Culprit = frozenset[str]


@dataclasses.dataclass(frozen=True)
class Blame:
    code: str
    reporter: str
    message: str

    @property
    def culprit(self) -> Culprit:
        """A message names the culprit first. Later addresses are witnesses, or part of a remedy."""
        named = list(dict.fromkeys(ADDRESS.findall(self.message))) or [self.reporter]
        return frozenset(named[:2 if self.code == LINK_BROKEN else 1])

    @property
    def is_reminder(self) -> bool:
        """A node keeps advising to check its disk for ten minutes after it has repaired damage."""
        return self.code == DAMAGED and "has been repaired" in self.message

    def __str__(self) -> str:
        return f"{self.code} from {self.reporter}: {self.message}"


def blames_in(status: dict) -> Iterator[Blame]:
    for figures in status.get("figures", []):
        for warning in figures["warnings"]:
            yield Blame(warning["code"], figures["address"], warning["message"])


def flaws_of(status: dict, size: int) -> list[str]:
    """Everything that distinguishes the status from that of a healthy cluster."""
    members = status.get("figures", [])
    flaws = [str(blame) for blame in blames_in(status) if not blame.is_reminder]
    if len(members) != size:
        flaws.append(f"{len(members)} of {size} members respond")
    flaws += [f"{member['address']} is {member['state']}" for member in status.get("members", [])
              if member["state"] != "UP"]
    for figures in members:
        flaws += [f"{figures['address']} has {name}: {figures[name]}"
                  for name in ("leaderless", "unreachable", "rebuilding") if figures[name]]
        if cause := figures.get("fitness", {}).get("cause"):
            flaws.append(f"{figures['address']} is unfit: {cause}")
        flaws += [f"{figures['address']} has no direct link to {link['address']}"
                  for link in figures.get("links", []) if link["route"] != "direct"]
    return flaws
