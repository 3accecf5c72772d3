"""Follows the includes of C++ files transitively, from their text alone."""

import re
from collections.abc import Callable, Iterator, Mapping

INCLUDE = re.compile(r'^\s*#\s*include\s*[<"]([^">]+)[">]', re.MULTILINE)
IMPORT = re.compile(r'^import\s+(?:public\s+)?"([^"]+)\.proto"', re.MULTILINE)


class IncludeGraph:
    """Headers outside `sources` are leaves. A generated header includes what its .proto imports."""

    def __init__(self, sources: Mapping[str, str]) -> None:
        self._includes: dict[str, list[str]] = {}
        for name, text in sources.items():
            if name.endswith(".proto"):
                header = name.removeprefix("proto/").removesuffix(".proto") + ".pb.h"
                self._includes[header] = [f"{each}.pb.h" for each in IMPORT.findall(text)]
            else:
                self._includes[name] = INCLUDE.findall(text)

    def chains(self, start: str, is_wanted: Callable[[str], bool]) -> Iterator[list[str]]:
        """Yields a shortest chain of includes from `start` to each wanted header."""
        seen = {start}
        queue = [[start]]
        for chain in queue:
            for header in self._includes.get(chain[-1], ()):
                if header in seen:
                    continue
                seen.add(header)
                if is_wanted(header):
                    yield [*chain, header]
                queue.append([*chain, header])
