"""Draws the cluster and the faults of a seed."""

import dataclasses
import random

from system.gray_failures.faults import FAULTS, Blind, Fault, FlappingNode

# The faults that are present at the same time.
Episode = tuple[type[Fault], ...]
PAIR_SHARE = 0.5


@dataclasses.dataclass(frozen=True)
class Plan:
    seed: int
    nodes: int
    episodes: list[Episode]

    @property
    def replicas(self) -> int:
        """With three replicas on five nodes, some nodes read from others."""
        has_pairs = any(not is_tolerable(episode, 3) for episode in self.episodes)
        return 5 if self.nodes == 5 and (has_pairs or self.seed % 4 == 3) else 3

    def __str__(self) -> str:
        return ",".join("+".join(fault.name for fault in episode) for episode in self.episodes)


def is_tolerable(episode: Episode, nodes: int) -> bool:
    """Whether a pair of faults at different nodes leaves a majority that can work, and that can
    tell who is to blame."""
    if len(episode) == 1:
        return True
    if len(episode) > 2 or any(fault.is_everywhere for fault in episode):
        return False
    first, second = episode
    if first.resource == second.resource and first.resource != "disk":
        return False
    # Each recovery of a flapping node heals all links, also those to the applications.
    if {first, second} == {FlappingNode, Blind}:
        return False
    return nodes >= 5 or not any(
        (fault.disables and other.disables)
        or (fault.silences and (other.is_link or other.resource == "clock"))
        for fault, other in ((first, second), (second, first)))


def draw_episodes(seed: int, nodes: int, count: int) -> list[Episode]:
    """Consecutive seeds start with different faults, so as many seeds as faults cover all."""
    chance, kinds = random.Random(seed), list(FAULTS.values())
    episodes: list[Episode] = [(kinds[seed % len(kinds)],)]
    while len(episodes) < count:
        size = 2 if len(episodes) == 1 or chance.random() < PAIR_SHARE else 1
        while not is_tolerable(episode := tuple(chance.sample(kinds, size)), nodes):
            continue
        episodes.append(episode)
    return episodes


def parse_episodes(text: str, nodes: int) -> list[Episode]:
    episodes = []
    for names in text.split(","):
        for name in names.split("+"):
            assert name in FAULTS, f"unknown fault {name!r}; the faults are {', '.join(FAULTS)}"
        episodes.append(tuple(FAULTS[name] for name in names.split("+")))
        assert is_tolerable(episodes[-1], nodes), (
            f"{nodes} nodes cannot be expected to handle {names}; see is_tolerable in plan.py")
    return episodes


def make_plan(seed: int, nodes: int | None, faults: str | None, count: int) -> Plan:
    # Not the seed's parity, or a first fault would always meet the same size.
    nodes = nodes or random.Random(f"{seed} nodes").choice((3, 5))
    assert nodes in (3, 5), "--nodes is 3 or 5"
    return Plan(seed, nodes,
                parse_episodes(faults, nodes) if faults else draw_episodes(seed, nodes, count))
