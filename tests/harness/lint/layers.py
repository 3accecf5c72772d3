"""What each layer of the server may include."""

import graphlib
import itertools
import re
from collections.abc import Iterator

# A layer includes its own headers, those of the layers listed here, and whatever they may include.
LAYERS = {
    "actors/core/": (),
    "actors/support/": ("actors/core/",),
    "storage/": ("actors/support/",),
    "actors/api/": ("actors/support/",),
    "actors/runtime/": ("actors/api/",),
    "protocols/base/": ("actors/api/",),
    "protocols/outbound/": ("protocols/base/",),
    "protocols/transport/": ("protocols/base/",),
    "protocols/frontend/": ("protocols/outbound/", "protocols/transport/"),
    "protocols/apis/": ("protocols/frontend/",),
    "actors/node/": ("actors/runtime/", "protocols/frontend/", "storage/"),
}
APIS = "protocols/apis/"
# The node knows all other APIs only through the list of modules, which CMake generates.
NODE_APIS = (f"{APIS}admin/", f"{APIS}console/")
GENERATED = ("muster/", "muster_version.inc", "doors/", "xds/", "bridge/", "agents/")

# The paths that may include a library. The longest matching prefix of a header decides.
ABOVE_CORE = tuple(LAYERS)[1:]
LIBRARIES = {
    "caf/": ("actors/api/", "actors/runtime/", "actors/node/", "protocols/base/async/"),
    "grpc": ("protocols/outbound/otlp/",),
    "rocksdb/": ("storage/rocksdb/", "storage/fault/"),
    "boost/": ("protocols/", "actors/node/"),
    "boost/beast": ("protocols/transport/http/",),
    "boost/json": ("protocols/", "actors/node/", "actors/support/accounts/", "storage/",
                   "actors/core/model/ai/document.hpp"),
    "CLI/": ("actors/node/",),
    "yaml-cpp/": ("actors/node/", APIS),
    "prometheus/": ("actors/node/", "protocols/"),
    "spdlog/": ("actors/node/", "actors/runtime/", "actors/support/audit/", APIS,
                "protocols/frontend/", "protocols/outbound/otlp/"),
    "openssl/": ("actors/node/", "actors/runtime/", "actors/support/", "protocols/"),
    "thread": ABOVE_CORE,
}

# Like the core, these folders only compute, so that they can be tested and fuzzed without a node.
PURE = ("protocols/base/filter/", *(f"{APIS}{folder}/" for folder in (
    "consul/v1", "consul/dns", "k8s/rules", "nacos/ai/model", "nacos/dns", "xds/mapping",
    "xds/protocol", "xds/rules", "bridge/rules")))
IMPURE = ("actors/api/", "protocols/base/async/", "protocols/frontend/", "protocols/outbound/",
          "protocols/transport/net/", "boost/asio", "prometheus/", "spdlog/", "thread")

# A bridge's verification would confirm the mistakes of any conversion that it shared.
VERIFICATION = f"{APIS}bridge/verify/"
COPYING = (*(f"{APIS}bridge/{folder}/" for folder in ("apollo", "rules", "sync")),
           "actors/core/catalog/", "actors/core/model/", "actors/core/naming/")

INCLUDE = re.compile(r'^[ \t]*#\s*include\s*([<"])([^">]+)[">]', re.M)
MODEL_FOLDER = re.compile(r"actors/core/model/(\w+)/")


def below(layer: str) -> tuple[str, ...]:
    return tuple(lower for direct in LAYERS[layer] for lower in (direct, *below(direct)))


def folder_of(name: str) -> str:
    """The file's layer, or its API: no API includes another."""
    if name.startswith(APIS):
        return "/".join(name.split("/")[:3]) + "/"
    return next((layer for layer in LAYERS if name.startswith(layer)), "")


def may_include(name: str, header: str, *, is_library: bool) -> bool:
    if name.startswith(PURE) and header.startswith(IMPURE):
        return False
    if name.startswith(VERIFICATION) and header.startswith(COPYING):
        return False
    if is_library:
        library = max(filter(header.startswith, LIBRARIES), key=len, default=None)
        return library is None or name.startswith(LIBRARIES[library])
    folder = folder_of(name)
    if folder == "actors/node/" and header.startswith(NODE_APIS):
        return True
    return header.startswith((folder, *GENERATED, *below(folder if folder in LAYERS else APIS)))


def findings(sources: dict[str, str]) -> Iterator[str]:
    """`sources` maps the server's files to their text."""
    yield from model_cycles(sources)
    for name, text in sources.items():
        if not folder_of(name):
            yield f"{name}:1: belongs to no layer"
            continue
        for match in INCLUDE.finditer(text):
            header, is_library = match[2], match[1] == "<"
            line = text.count("\n", 0, match.start()) + 1
            if not (is_library or header in sources or header.startswith(GENERATED)):
                yield f"{name}:{line}: {header} is not a path from the root"
            elif not may_include(name, header, is_library=is_library):
                yield f"{name}:{line}: may not include {header}"


def model_cycles(sources: dict[str, str]) -> Iterator[str]:
    """The folders of the model may include each other in one direction only."""
    sorter: graphlib.TopologicalSorter[str] = graphlib.TopologicalSorter()
    places: dict[tuple[str, str], str] = {}
    for name, text in sources.items():
        for match in INCLUDE.finditer(text):
            user, used = MODEL_FOLDER.match(name), MODEL_FOLDER.match(match[2])
            if user and used and user[1] != used[1]:
                sorter.add(user[1], used[1])
                places[user[1], used[1]] = f"{name}:{text.count('\n', 0, match.start()) + 1}"
    try:
        sorter.prepare()
    except graphlib.CycleError as error:
        cycle = error.args[1][::-1]
        for user_folder, used_folder in itertools.pairwise(cycle):
            yield (f"{places[user_folder, used_folder]}: the folders of the model include each "
                   f"other: {' -> '.join(cycle)}")


# A file, what it includes, and whether that is allowed.
SAMPLES = [
    ("protocols/frontend/a.cpp", '"protocols/transport/b.hpp"', True),
    ("protocols/transport/a.cpp", '"protocols/frontend/b.hpp"', False),
    ("protocols/apis/x/a.cpp", '"protocols/apis/x/b.hpp"', True),
    ("protocols/apis/x/a.cpp", '"protocols/apis/y/b.hpp"', False),
    ("protocols/apis/x/a.cpp", '"actors/core/b.hpp"', True),
    ("protocols/apis/x/a.cpp", '"actors/runtime/b.hpp"', False),
    ("protocols/apis/xds/rules/a.cpp", "<boost/asio/post.hpp>", False),
    ("protocols/base/a.cpp", "<boost/beast/http.hpp>", False),
    ("protocols/other/a.cpp", "<string>", False),
    ("actors/node/a.cpp", '"protocols/apis/admin/b.hpp"', True),
    ("actors/node/a.cpp", '"protocols/apis/nacos/module.hpp"', False),
    ("actors/core/a.cpp", "<thread>", False),
    ("protocols/apis/bridge/verify/a.cpp", '"protocols/apis/bridge/rules/b.hpp"', False),
]


def self_check() -> Iterator[str]:
    first, second = "actors/core/model/a/x.hpp", "actors/core/model/b/x.hpp"
    if len(list(findings({first: f'#include "{second}"', second: f'#include "{first}"'}))) != 2:
        yield "tests/harness/lint/layers.py: a cycle in the model is not found"
    for name, include, is_allowed in SAMPLES:
        sources = {name: f"#include {include}", include[1:-1]: ""}
        if any(line.startswith(name) for line in findings(sources)) == is_allowed:
            yield f"tests/harness/lint/layers.py: wrong result for {include} in {name}"
