"""Records the acknowledged writes, and decides which of them must still exist. No I/O."""

import collections
import dataclasses
from collections.abc import Collection, Iterator, Mapping

# The content of a config that was removed.
REMOVED = ""


@dataclasses.dataclass
class Version:
    content: str
    number: int
    # A later write at one of these sites replaces this version on purpose.
    seen_by: set[str]


class Ledger:
    """Local data belongs to one site, and each of its keys is written once. Shared configs are
    those of the namespace that the sites copy. They are also overwritten and removed."""

    def __init__(self, sites: Collection[str]) -> None:
        self.acknowledged = 0
        self._sites = set(sites)
        # The number of each write, by site, API and key.
        self._local: dict[tuple[str, str], dict[str, int]] = collections.defaultdict(dict)
        self._shared: dict[str, list[Version]] = collections.defaultdict(list)
        self._sent: dict[str, set[str]] = collections.defaultdict(set)
        # A write with an unknown outcome can take effect at any later time.
        self._uncertain: dict[str, set[str]] = collections.defaultdict(set)
        self._is_split = False
        self._agreed: set[str] = set()

    def add_local(self, site: str, api: str, key: str) -> None:
        self.acknowledged += 1
        self._local[site, api][key] = self.acknowledged

    def add_shared(self, site: str, key: str, content: str) -> None:
        self.acknowledged += 1
        seen_by = {site} if self._is_split else set(self._sites)
        self._shared[key] = [one for one in self._shared[key] if site not in one.seen_by]
        # To remove what the other site never had is no change from that site's point of view.
        if content != REMOVED or key in self._agreed or not self._is_split:
            self._shared[key].append(Version(content, self.acknowledged, seen_by))
        self._sent[key].add(content)

    def add_uncertain(self, key: str, content: str) -> None:
        self._uncertain[key].add(content)
        self._sent[key].add(content)

    def split(self) -> None:
        """Until `reconcile`, a write at one site does not replace a newer one of the other."""
        self._is_split = True

    def roll_back(self, site: str, acknowledged: int) -> None:
        """The site keeps only what it had when the count of writes was `acknowledged`. The
        other site still has the shared configs, so those must survive. A removal can be undone."""
        self.split()
        for (owner, api), keys in self._local.items():
            if owner == site:
                self._local[owner, api] = {key: n for key, n in keys.items() if n <= acknowledged}
        for versions in self._shared.values():
            versions[:] = [one for one in versions
                           if one.number <= acknowledged or one.content != REMOVED]
            for one in versions:
                if one.number > acknowledged:
                    one.seen_by.discard(site)

    def reconcile(self, configs: Mapping[str, str]) -> None:
        """Both sites serve these configs, and no conflict is left."""
        self._is_split, self._agreed = False, set(configs)
        for key in self._shared.keys() | configs.keys():
            content = configs.get(key, REMOVED)
            if [one.content for one in self._shared[key]] != [content]:
                self._shared[key] = [Version(content, self.acknowledged, set())]
            self._shared[key][0].seen_by = set(self._sites)

    def missing_local(self, site: str, api: str, found: Collection[str]) -> list[str]:
        return [key for key in self._local[site, api] if key not in found]

    def shared_problems(self, configs: Mapping[str, str],
                        conflicts: Collection[tuple[str, str]]) -> Iterator[str]:
        for key, content in configs.items():
            if content not in self._sent[key]:
                yield f"{key} is {content!r}, which no client of these clusters wrote"
        for key, content in conflicts:
            if content not in self._sent[key]:
                yield f"a conflict has {content!r} for {key}, which no client sent"
        for key, versions in self._shared.items():
            kept = {configs.get(key, REMOVED), *(text for name, text in conflicts if name == key)}
            for one in versions:
                if one.content not in kept and not kept & self._uncertain[key]:
                    what = f"write {one.content!r}" if one.content else "removal"
                    yield (f"the acknowledged {what} of {key} is lost: the config and its "
                           f"conflicts are {sorted(kept)}")
