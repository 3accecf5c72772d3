"""lint.py ROOT: rules of the source tree that no compiler checks.

Each rule is one test; what breaks it is printed as `FAIL: file:line: …`. Rules
and figures come from the project's style: who may include whom, sizes, banned
calls, no leftovers.
"""

import ast
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2]))

import error_texts
import layers
import stored_tables
from cpp_text import functions, strip
from include_graph import IncludeGraph
from harness.support.source_files import source_files

FILE_LINES_MAX = 800
FUNCTION_LINES_MAX = 70
TEST_FUNCTION_LINES_MAX = 120  # a table's rows stand in its test
PRODUCT = ("actors/", "storage/", "protocols/")

SERVER_FILES = (*PRODUCT, "conf/", "tools/cmake/", "tools/lib/", "CMakeLists.txt")
WIRING = ("actors/node/", "actors/support/settings/", "protocols/frontend/module/")
# The list of modules, the settings' documentation, and two texts for operators.
MODULE_LISTS = ("actors/node/CMakeLists.txt", "conf/application.yml")
BRIDGE_LISTS = ("proto/muster/bridge.proto", *(f"protocols/apis/bridge/{name}" for name in (
    "CMakeLists.txt", "README.md", "sync/system_kinds.cpp")))
EXAMPLES, RECOVERY = "actors/node/settings/command_line.cpp", "actors/node/recovery/commands.cpp"
# A module -> the pattern of its name, where to search for it, and the paths there that may
# contain it, apart from those with the name in them. Otherwise a module leaks out of its folder.
# The core has the rules of stored data, and the console has pages for some products. Nacos is
# missing because the node's own ports, settings and accounts follow it.
CONFINED = {
    "memquorum": ("(?i)(?<!core/model/)memquorum", SERVER_FILES,
                  (*MODULE_LISTS, "actors/core/model/README.md", stored_tables.DECLARATION,
                   "protocols/apis/console/web/")),
    "conflux": ("(?i)conflux", SERVER_FILES, (*MODULE_LISTS, "actors/core/",
                "actors/support/sealing/README.md", "protocols/apis/apollo/module.cpp",
                "protocols/apis/console/web/")),
    "apollo": ("(?i)apollo", SERVER_FILES, (*MODULE_LISTS, RECOVERY, "actors/core/",
                                           "protocols/apis/console/", *BRIDGE_LISTS)),
    "xds": (r"\bxds(?:\.\w|::|/)", SERVER_FILES, (*MODULE_LISTS, "protocols/apis/console/web/")),
    "k8s": (r"\bk8s(?:\.\w|::|/)", WIRING, MODULE_LISTS),
    "consul": ("(?i)consul", WIRING, (*MODULE_LISTS, EXAMPLES, RECOVERY)),
    "dns": (r"\bdns(?:\.\w|::|/)", ("actors/node/", "actors/support/settings/"), (EXAMPLES,)),
}

BANNED = {
    r"\b(?:sleep_for|sleep_until|usleep|nanosleep)\b": "nothing may block",
    r"\bstd::system\b|\bsystem\s*\(\s*\"|\bpopen\s*\(": "no shell",
    r"\bstd::regex\b|<regex>": "its time is not bounded",
    r"\b(?:strcpy|strcat|sprintf|gets|strtok|atoi|atol)\s*\(": "not checked",
    r"\bcaf::infinite\b|\binfinite\s*[,)]": "a request has a deadline",
    r"\bstd::atomic<(?:std::(?:shared|weak)_ptr|[\w:]+_ptr>)": "it races on ARM64; use atomic_ptr",
    r"(?:->|\.)NewIterator\((?!options, family\))": "it hides errors; use new_checked_iterator",
    r"\bcaf/all\.hpp\b": "slow to compile; include what is used",
}
# What a call gives by value is gone before the loop begins (P2644 is C++23, and not in
# GCC 12). `leading()` gives a plain pointer.
LOOP_OVER_LOST = re.compile(r"\bfor \([^;{}()]*: (?:[^;{}()]|\([^()]*\))*(?<!leading)\(\)->")
RANDOM = r"(?<![\w.>])s?rand\s*\(|\brandom_device\b"
RANDOM_ALLOWED = ("actors/node/", "actors/runtime/", "actors/core/base/", "storage/",
                  "actors/support/trace/", "protocols/base/", "protocols/outbound/otlp/")
# GCC 12 destroys such an aggregate twice (protocols/base/async/ask.hpp).
BRACED_ASK = re.compile(r"\bco_await\s+(?:\w+::)*ask\s*\([^;]*?,\s*[\w:]+(?:<[^;{}]*>)?"
                        r"\s*\{\s*[^}\s]")
# GCC 12 awaits the right side there even if the left one has decided.
RETURNED_AWAIT = re.compile(r"\bco_return\b[^;]*(?:\|\||&&)[^;]*\bco_await\b")
DIRECT_STORE_ACCESS = r"\bapi::(?:propose(?:_in_term)?|query|read_barrier)\b"
# Do not add to this list: extend protocols/frontend/store instead.
DIRECT_STORE_ACCESS_ALLOWED = (
    "protocols/frontend/store/store.cpp",
    "protocols/frontend/jobs/job.cpp",  # fences the writes of the store client
    "protocols/frontend/store/node_calls.cpp",  # below the store client
    # These send to many partitions concurrently.
    "protocols/apis/admin/backup.cpp",
    "protocols/apis/admin/import.cpp",
    "protocols/apis/nacos/configs/capacity.cpp",
    "protocols/apis/nacos/configs/store.cpp",
)
# The only files in protocols that reach a CAF header. Others use protocols/base/async/ask.hpp.
CAF_ADAPTERS = ("protocols/base/async/actor_bridge.cpp",)
# Envelopes, and the data that products share. Any other generated header belongs to one product.
SHARED_PROTOBUFS = {f"muster/{name}.pb.h" for name in (
    "audit", "catalog", "change", "command", "import", "lock", "policy", "query", "record",
    "rollout", "sync")}
LOCK = re.compile(r"\b(?:std|boost|caf)::(?:\w+::)*(?:\w*mutex|\w*spinlock|condition_variable\w*"
                  r"|\w+_semaphore|atomic_flag|once_flag)\b"
                  r"|\bpthread_(?:mutex|rwlock|spinlock|cond)_t\b")
LOCK_FILES_MAX = 8
# The files of `protocols` that declare a lock. Each gives its reason beside it. For alternatives,
# see "State that threads share" in protocols/base/README.md.
LOCK_FILES = (
    "protocols/frontend/auth/authenticator.hpp",
    "protocols/base/async/batch_queue.hpp",
    "protocols/base/async/cpu_shortage.cpp",
    "protocols/base/async/io_pool.cpp",
    "protocols/base/limits/keyed_table.hpp",
    "protocols/base/limits/send_budget.hpp",
    "protocols/apis/nacos/grpc/client.hpp",
    "protocols/transport/grpc/stream_exchange.hpp",
)
CORE_BANNED = (r"\b(?:steady_clock|system_clock)::now\b|\bgetenv\b|\bstd::(?:o|i)?fstream\b")
CORE_ALLOWED = ("actors/core/base/clock",)

MARKERS = re.compile(r"\b(" + "|".join(("TO" + "DO", "FIX" + "ME", "X" * 3, "HA" + "CK")) + r")\b")
MACHINE_PATHS = re.compile(r"(?<![\w.$}])/(?:" + "|".join(
    ("wo" + "rk/", "ro" + "ot/", "ho" + "me/(?!nacos\\b)[a-z]", "tmp/" + "j/", "Us" + "ers/")) + ")")

CODE = (".cpp", ".hpp", ".py", ".sh", ".proto", ".java", ".go", ".js", ".ts")


class Tree:
    def __init__(self, root):
        self.root = root
        self.files = source_files(root)
        self._texts = {}

    def text(self, name):
        if name not in self._texts:
            self._texts[name] = (self.root / name).read_text(errors="replace")
        return self._texts[name]

    def of(self, *endings, under=("",)):
        return [name for name in self.files
                if name.endswith(endings) and name.startswith(under)]

    def own_text_files(self):
        """Text written here: not recorded data, not licences, not lock files."""
        for name in self.files:
            if name.startswith(("tests/golden/", "tests/fuzz/corpus/")):
                continue
            if name in ("LICENSE",) or name.endswith(
                    ("go.sum", "package-lock.json", ".bin", ".png", ".der", ".pem")):
                continue
            yield name

    def scripts(self):
        for name in self.files:
            if name.endswith(".sh") or (
                    "." not in Path(name).name
                    and self.text(name).startswith("#!/usr/bin/env bash")):
                yield name


def lines_with(text, pattern):
    for match in re.finditer(pattern, text):
        yield text.count("\n", 0, match.start()) + 1, match.group(0).strip()


def include_directions(tree):
    names = tree.of(".hpp", ".cpp", ".inc", under=PRODUCT)
    return layers.findings({name: tree.text(name) for name in names})


def rows_end(tree):
    names = tree.of(".hpp", ".cpp", under=PRODUCT)
    sources = {name: tree.text(name) for name in names}
    manual = tree.text(stored_tables.MANUAL)
    yield from stored_tables.findings(sources, manual)
    planted = {**sources, "actors/new.hpp": "constexpr table_id notes{249};"}
    if not any("table 249" in each for each in stored_tables.findings(planted, manual)):
        yield f"{stored_tables.DECLARATION}:1: an undeclared table goes unnoticed"


def indirect_includes_in(sources):
    graph = IncludeGraph(sources)
    users = {}  # generated header -> folder of protocols -> chains of includes

    def is_private(header):
        return (header.startswith(("muster/", "doors/", "xds/")) and header.endswith(".pb.h")
                and header not in SHARED_PROTOBUFS)

    for name in sources:
        if not name.startswith("protocols/"):
            continue
        chain = next(graph.chains(name, lambda header: header.startswith("caf/")), None)
        if chain and name not in CAF_ADAPTERS:
            yield f"{name}:1: reaches CAF: {' -> '.join(chain[1:])}"
        for chain in graph.chains(name, is_private):
            # A bridge to Apollo publishes through Apollo's domains.
            if "/bridge/apollo/" in name and chain[-1].startswith("muster/apollo"):
                continue
            users.setdefault(chain[-1], {}).setdefault(layers.folder_of(name), []).append(chain)
    for folders in users.values():
        # The folder that uses a header most is taken for its owner.
        owner, *others = sorted(folders, key=lambda each, of=folders: -len(of[each]))
        for other in others:
            name, *chain = min(folders[other], key=len)
            yield f"{name}:1: reaches a protobuf of {owner}: {' -> '.join(chain)}"


def indirect_includes(tree):
    names = tree.of(".cpp", ".hpp", ".proto", under=(*PRODUCT, "proto/"))
    return indirect_includes_in({name: tree.text(name) for name in names})


def file_sizes(tree):
    for name in tree.of(*CODE):
        count = tree.text(name).count("\n")
        if count > FILE_LINES_MAX and not name.startswith("tests/golden/"):
            yield f"{name}:{count}: more than {FILE_LINES_MAX} lines"


def function_sizes(tree):
    for name in tree.of(".cpp", ".hpp"):
        limit = FUNCTION_LINES_MAX if name.startswith(PRODUCT) else TEST_FUNCTION_LINES_MAX
        for first, last, head in functions(tree.text(name)):
            if last - first + 1 > limit:
                yield f"{name}:{first}: {last - first + 1} lines: {head[:60]}"
    for name in tree.of(".py"):
        for node in ast.walk(ast.parse(tree.text(name))):
            if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef)):
                length = node.end_lineno - node.lineno + 1
                if length > FUNCTION_LINES_MAX:
                    yield f"{name}:{node.lineno}: {length} lines: {node.name}"


def banned_calls(tree):
    for name in tree.of(".cpp", ".hpp", under=PRODUCT):
        code = strip(tree.text(name))
        for pattern, why in BANNED.items():
            for line, what in lines_with(code, pattern):
                yield f"{name}:{line}: {what}: {why}"
        if not name.startswith(RANDOM_ALLOWED):
            for line, what in lines_with(code, RANDOM):
                yield f"{name}:{line}: {what}: chance is injected"


def loops_over_what_is_gone(tree):
    for name in tree.of(".cpp", ".hpp", under=PRODUCT + ("tests/",)):
        for line, what in lines_with(strip(tree.text(name)), LOOP_OVER_LOST):
            yield f"{name}:{line}: {what}: keep the pointer in a variable before the loop"


def braced_asks(tree):
    for name in tree.of(".cpp", ".hpp", under=PRODUCT + ("tests/",)):
        code = strip(tree.text(name))
        for match in BRACED_ASK.finditer(code):
            line = code.count("\n", 0, match.start()) + 1
            yield f"{name}:{line}: build the message before the co_await"


def awaits_in_returned_conditions(tree):
    for name in tree.of(".cpp", ".hpp", under=PRODUCT + ("tests/",)):
        code = strip(tree.text(name))
        for match in RETURNED_AWAIT.finditer(code):
            line = code.count("\n", 0, match.start()) + 1
            yield f"{name}:{line}: decide by an if before the co_return"


def direct_store_access(tree):
    for name in tree.of(".cpp", ".hpp", under="protocols/"):
        if name in DIRECT_STORE_ACCESS_ALLOWED:
            continue
        for line, what in lines_with(strip(tree.text(name)), DIRECT_STORE_ACCESS):
            yield f"{name}:{line}: {what}: use protocols/frontend/store"


def lock_findings(sources: dict[str, str], allowed: tuple[str, ...]) -> Iterator[str]:
    """`sources` maps file names to their text."""
    if len(allowed) > LOCK_FILES_MAX:
        yield f"tests/harness/lint/lint.py: more than {LOCK_FILES_MAX} files in LOCK_FILES"
    unused = set(allowed)
    for name, text in sources.items():
        for line, what in lines_with(strip(text), LOCK):
            unused.discard(name)
            above = text.splitlines()[:line - 1][-1:]
            if name not in allowed:
                yield f"{name}:{line}: {what}: use an actor, keyed_table or batch_queue"
            elif "mutex" in what and "//" not in "".join(above):
                yield f"{name}:{line}: {what}: give the reason in a comment above it"
    for name in sorted(unused):
        yield f"{name}: has no lock; remove it from LOCK_FILES"


def locks_are_listed(tree: Tree) -> Iterator[str]:
    names = tree.of(".cpp", ".hpp", under="protocols/")
    return lock_findings({name: tree.text(name) for name in names}, LOCK_FILES)


def errors_have_reasons(tree: Tree) -> Iterator[str]:
    names = tree.of(".cpp", ".hpp", under=(*PRODUCT, "tools/"))
    return error_texts.findings({name: tree.text(name) for name in names})


def pure_core(tree):
    for name in tree.of(".cpp", ".hpp", under="actors/core/"):
        if name.startswith(CORE_ALLOWED):
            continue
        for line, what in lines_with(strip(tree.text(name)), CORE_BANNED):
            yield f"{name}:{line}: {what}: the core is given time, chance and bytes"


def sleeping_tests(tree):
    for name in tree.of(".cpp", ".hpp", under="tests/"):
        if name.startswith("tests/harness/support/"):
            continue
        for line, what in lines_with(strip(tree.text(name)), r"\b(?:sleep_for|usleep)\b"):
            yield f"{name}:{line}: {what}: wait for a condition (tests/harness/support)"


ASSERTION = re.compile(r"\b(?:CHECK|REQUIRE|FAIL)(?:_[A-Z_]+)?\s*\(")
CALLED_NAME = re.compile(r"\b(\w+)\s*[(<]")


def function_bodies(source):
    """Yields (first line, name, code) of every function; a test case is named by its macro."""
    lines = strip(source).splitlines()
    for first, last, head in functions(source):
        name = re.search(r"(\w*)\s*\(", head)
        code = "\n".join(lines[first - 1:last])
        yield first, name.group(1) if name else "", code[code.find("{"):]


def cases_without_assertion(source, helper_sources=()):
    """Lines of the test cases that neither assert nor call a function that does."""
    own = list(function_bodies(source))
    bodies = own + [each for text in helper_sources for each in function_bodies(text)]
    asserting = set()

    def asserts(code):
        return ASSERTION.search(code) or not asserting.isdisjoint(CALLED_NAME.findall(code))

    while more := {name for _, name, code in bodies if name not in asserting and asserts(code)}:
        asserting |= more
    return [line for line, name, code in own if name.startswith("TEST_CASE") and not asserts(code)]


def test_helpers_of(tree, name):
    """The test headers that a file includes, also indirectly, and their sources."""
    found = [name]
    for each in found:
        found += {stem + ending
                  for stem in re.findall(r'#include "(tests/[^"]+)\.hpp"', tree.text(each))
                  for ending in (".hpp", ".cpp") if stem + ending in tree.files} - set(found)
    return found[1:]


def tests_assert(tree):
    for name in tree.of("_test.cpp", under="tests/"):
        source = tree.text(name)
        if not cases_without_assertion(source):
            continue
        for line in cases_without_assertion(source, map(tree.text, test_helpers_of(tree, name))):
            yield f"{name}:{line}: a test case without an assertion"


def settings_are_obeyed(tree):
    """A row of the table says "obeyed" if and only if the wiring reads its member."""
    table = "actors/node/settings/table.cpp"
    if table not in tree.files:
        return
    readers = [name for name in tree.of(".cpp", ".hpp", under="actors/node/")
               if not name.startswith("actors/node/settings/")]
    wiring = "".join(strip(tree.text(name))
                     for name in [*readers, "actors/node/settings/settings.hpp",
                                  "actors/node/settings/member_list.cpp",
                                  "actors/node/settings/joining.cpp",
                                  "actors/node/settings/memory_shares.cpp"])
    # Where a group goes by another name.
    for name, called, group in (("settings/logging.cpp", "options.", "log."),
                                ("settings/sdk_tls.cpp", "own.", "sdk_tls."),
                                ("settings/settings.hpp", "return enabled", "tls.enabled"),
                                ("certificates.cpp", "from.", "tls.")):
        wiring += strip(tree.text(f"actors/node/{name}")).replace(called, group)
    # The directory's settings go as a whole to who asks it.
    for name in tree.of(".cpp", under="actors/support/accounts/ldap/"):
        wiring += re.sub(r"\b(?:values|v)\.", "ldap.", strip(tree.text(name)))
    # The provider's settings go as a whole to who asks it.
    for name in [*tree.of(".cpp", under="actors/support/accounts/oidc/"),
                 "protocols/frontend/auth/oidc_log_in.cpp", "actors/node/oidc.cpp"]:
        wiring += re.sub(r"\b(?:values|v)\.", "oidc.", strip(tree.text(name)))
    row = re.compile(r"(not_yet\()?\w+<&s::(\w+), &s::\w+::(\w+)>")
    for match in row.finditer(strip(tree.text(table))):
        later, group, member = match.groups()
        read = re.search(rf"\b{group}\.{member}\b", wiring)
        if bool(read) == bool(later):
            line = tree.text(table).count("\n", 0, match.start()) + 1
            yield (f"{table}:{line}: {group}.{member} is "
                   + ("read, but its row says not_yet" if later else
                      "read by nothing in actors/node; say not_yet"))


MEMBERS_FLAG = r"""["'](?:--members["'=]|(?:--)?member\.list["'=])"""
# The harness, and the tests of the flag itself and of messages that name it.
MEMBERS_FLAG_ALLOWED = (
    "tests/harness/support/cluster.py", "tests/harness/lint/", "tests/apis/conflux/test_members.py",
    "tests/system/cluster/test_growing.py", "tests/system/cluster/test_joining.py",
    "tests/system/cluster/mistakes.py", "tests/system/operations/test_musterd.py",
    "tests/system/strict/test_startup.py")


def one_cluster_harness(tree):
    for name in tree.of(".py", under="tests/"):
        if not name.startswith(MEMBERS_FLAG_ALLOWED):
            for line, what in lines_with(tree.text(name), MEMBERS_FLAG):
                yield f"{name}:{line}: {what}: use Cluster from tests/harness/support/cluster.py"


def module_settings_are_obeyed(tree):
    for header in tree.of("/module.hpp", under="protocols/"):
        declared = strip(tree.text(header))
        code = declared + strip(tree.text(header.replace(".hpp", ".cpp")))
        for member in re.findall(r"&api_settings::(\w+)>\(", declared):
            if not re.search(rf"\.{member}\b|value_of<&api_settings::{member}>", code):
                yield f"{header}: the setting {member} is never read"


def modules_stay_in_their_folders(tree):
    for word, (pattern, under, allowed) in CONFINED.items():
        for name in tree.of("", under=under):
            if word not in name and not name.startswith(allowed):
                for line, what in lines_with(tree.text(name), pattern):
                    yield f"{name}:{line}: {what}: declare this in protocols/apis/{word}/module.hpp"


def markers(tree):
    for name in tree.own_text_files():
        for line, what in lines_with(tree.text(name), MARKERS):
            yield f"{name}:{line}: leftover {what}"


def machine_paths(tree):
    for name in tree.own_text_files():
        for line, what in lines_with(tree.text(name), MACHINE_PATHS):
            yield f"{name}:{line}: path of one machine: {what}"


def pragma_once(tree):
    for name in tree.of(".hpp"):
        first = re.search(r"^\s*#.*$", strip(tree.text(name)), re.M)
        if not first or first.group(0).strip() != "#pragma once":
            yield f"{name}:1: does not begin with #pragma once"


def clean_lines(tree):
    for name in tree.of(*CODE, ".md", ".txt", ".cmake", ".yml"):
        if name.startswith("tests/golden/"):
            continue
        text = tree.text(name)
        if "\r" in text or (text and not text.endswith("\n")):
            yield f"{name}:1: carriage returns, or no newline at the end"
        if name.endswith((".cpp", ".hpp")):
            for line, _ in lines_with(text, r"\t|[ ]+\n"):
                yield f"{name}:{line}: tab or blanks at the end"


def shell_syntax(tree):
    for name in tree.scripts():
        run = subprocess.run(["bash", "-n", tree.root / name], capture_output=True, text=True,
                             check=False)
        if run.returncode:
            yield f"{name}: {run.stderr.strip()}"


def shellcheck(tree):
    # Sourced files are found at run time; suites get their variables from outside.
    run = subprocess.run(
        ["shellcheck", "-s", "bash", "-S", "warning", "-e", "SC1091", "-f", "gcc",
         *(tree.root / name for name in tree.scripts())],
        capture_output=True, text=True, check=False)
    yield from run.stdout.replace(f"{tree.root}/", "").splitlines()


def self_check(_):
    """The counter of functions, against samples."""
    yield from layers.self_check()
    for source, expected in SAMPLES:
        found = [(first, last) for first, last, _ in functions(source)]
        if found != expected:
            yield f"tests/harness/lint/lint.py: {source!r}: {found} instead of {expected}"
    for text, bad in LOOPS:
        if bool(LOOP_OVER_LOST.search(text)) != bad:
            yield f"tests/harness/lint/lint.py: {text!r}: {'not ' if bad else ''}found"
    for text, bad in ASKS:
        if bool(BRACED_ASK.search(text)) != bad:
            yield f"tests/harness/lint/lint.py: {text!r}: {'not ' if bad else ''}found"
    for source, expected in CASES:
        if (found := cases_without_assertion(source)) != expected:
            yield f"tests/harness/lint/lint.py: {source!r}: {found} instead of {expected}"
    for text, bad in RETURNS:
        if bool(RETURNED_AWAIT.search(text)) != bad:
            yield f"tests/harness/lint/lint.py: {text!r}: {'not ' if bad else ''}found"
    for added, expected in INCLUDES:
        found = [each.split(":")[0] for each in indirect_includes_in(INCLUDED | added)]
        if found != expected:
            yield f"tests/harness/lint/lint.py: {added!r}: {found} instead of {expected}"
    for source, allowed, expected in LOCKS:
        found = list(lock_findings({"a": source}, allowed))
        if len(found) != expected:
            yield f"tests/harness/lint/lint.py: {source!r}: {found} instead of {expected} findings"


LOCKS = [
    ("mutable std::shared_mutex m;\nstd::condition_variable_any c;\n", (), 2),
    ("std::atomic_flag f;\nboost::detail::spinlock s;\npthread_mutex_t m;\n", (), 3),
    ("// no std::mutex\nconst std::lock_guard lock(mutex_);\n", (), 0),
    ("/// The reason.\nstd::mutex m;\nstd::condition_variable c;\n", ("a",), 0),
    ("int x;\nstd::mutex m;\n", ("a",), 1),
    ("int x;\n", ("a",), 1),
    ("/// The reason.\nstd::mutex m;\n", ("a",) * (LOCK_FILES_MAX + 1), 1),
]

INCLUDED = {
    "actors/a.hpp": '#include "actors/b.hpp"',
    "actors/b.hpp": '#include "actors/a.hpp"\n#include <caf/fwd.hpp>',
    "actors/domain.hpp": '#include "muster/one.pb.h"\n#include "muster/command.pb.h"',
    "proto/muster/two.proto": 'import "muster/one.proto";',
    "protocols/apis/one/a.cpp": '#include "actors/domain.hpp"',
    "protocols/apis/one/b.cpp": '#include "muster/one.pb.h"',
}
INCLUDES = [
    ({"protocols/apis/two/a.cpp": '#include "actors/a.hpp"'}, ["protocols/apis/two/a.cpp"]),
    ({"protocols/apis/two/a.cpp": '// #include "actors/a.hpp"'}, []),
    ({CAF_ADAPTERS[0]: '#include "actors/a.hpp"'}, []),
    ({"protocols/apis/two/a.cpp": '#include "actors/domain.hpp"'}, ["protocols/apis/two/a.cpp"]),
    ({"protocols/apis/two/a.cpp": '#include "muster/command.pb.h"'}, []),
    ({"protocols/apis/two/a.cpp": '#include "muster/two.pb.h"'}, ["protocols/apis/two/a.cpp"]),
]

CASES = [
    ('void f() { CHECK(x); }\nTEST_CASE("a") { f(); }\nTEST_CASE("b") { g(); }\n', [3]),
    ('void f() { REQUIRE_EQ(x, y); }\nvoid g() { f(); }\nTEST_CASE("a") { g(); }\n', []),
    ('TEST_CASE("a") { SUBCASE("b") { WARN(x); } }\n', [1]),
    ('void check_all() {}\nTEST_CASE("a") { check_all(); }\n', [2]),
]

RETURNS = [
    ("co_return sent() == all\n  || co_await rest();", True),
    ("co_return co_await flush() && keep;", False),
    ("co_return a && b; co_await c();", False),
]

LOOPS = [
    ("for (const auto& m : context.members.load()->all)", True),
    ("for (auto m : members->all)", False),
    ("for (auto& [node, p] : leading()->peers)", False),
    ("for (int i = 0; i < list()->size(); ++i)", False),
]

ASKS = [
    ("co_await ask(slot->actor(),\n  api::x{1, 2});", True),
    ("auto a = co_await common::ask(to, y<int>{n});", True),
    ("if (!co_await ask(to, std::move(m))) {", False),
    ("co_await ask(to, m); x y{1};", False),
    ("co_await ask(all(id{0}), m);", False),
    ("co_await ask(all(id{0}), m{n});", True),
    ("co_await ask(to, empty{});", False),
]

SAMPLES = [
    ("int f() {\n  return 1;\n}\n", [(1, 3)]),
    ("MACRO(x)\nnamespace a {\nint f() {\n}\n}\n", [(2 + 1, 4)]),
    ("struct a : b<c> {\n  int x{1};\n  a()\n    : x{2},\n      y{3} {\n  }\n};\n", [(3, 6)]),
    ("template <class T>\nvoid f(T t) {\n  auto g = [] {\n  };\n}\n", [(1, 5)]),
    ("// int f() {\nchar c = '{';\nauto s = R\"({)\";\nint f() { if (1) {} }\n", [(4, 4)]),
    ("constexpr int a[] = {1, 2};\nenum class e : int { x };\n", []),
    ("#define F(x) do { \\\n  } while (0)\nvoid f() {}\n", [(3, 3)]),
]


def folders_have_readmes(tree):
    top_level = {name.split("/")[0] + "/" for name in tree.files if re.match("[a-z]+/", name)}
    for folder in sorted(top_level | set(layers.LAYERS)):
        if f"{folder}README.md" not in tree.files:
            yield f"{folder}: has no README.md"


RULES = [include_directions, file_sizes, function_sizes, banned_calls, braced_asks, pure_core,
         awaits_in_returned_conditions, direct_store_access, indirect_includes, locks_are_listed,
         loops_over_what_is_gone, sleeping_tests, tests_assert, markers, machine_paths, pragma_once, clean_lines,
         settings_are_obeyed, module_settings_are_obeyed, modules_stay_in_their_folders,
         one_cluster_harness, errors_have_reasons, folders_have_readmes, shell_syntax, rows_end,
         self_check]


def main():
    tree = Tree(Path(sys.argv[1]).resolve())
    skipped = 0 if shutil.which("shellcheck") else 1
    if skipped:
        print("SKIP: shellcheck is not installed")
    rules = RULES + ([] if skipped else [shellcheck])
    passed = failed = 0
    for rule in rules:
        found = list(rule(tree))
        for each in found:
            print(f"FAIL: {each}")
        print(f"{rule.__name__}: {len(found) or 'no'} findings")
        passed, failed = passed + (not found), failed + bool(found)
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
