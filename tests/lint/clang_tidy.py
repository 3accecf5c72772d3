"""clang-tidy with those checks that find most for their time, each file once.

Nearly all of its time goes into the headers of libraries, so several files are read as one. Those
that it then names are looked at alone: a finding never comes from what stood beside a file.

What passed is remembered by the contents of the file, of all headers of this repository that it
includes, and of the rules, in muster/clang-tidy in the user's cache directory. For a machine
that remembers nothing there is PASSED_COMMIT. All checks of .clang-tidy:
`clang-tidy-16 -p build/lint FILE`.
"""

import hashlib
import itertools
import json
import os
import re
import shlex
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TIDY = "clang-tidy-16"
DATABASE = ROOT / "build/lint"
BUILD = ROOT / "build/release"
PASSED = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "muster/clang-tidy"
# A commit of main, so these checks found nothing in it. A file that is as it was there, and all
# its headers too, is looked at again only with --long. Any newer commit of main may stand here.
PASSED_COMMIT = "5695769"
# A third of the time that all of .clang-tidy takes; half of it is parsing.
CHECKS = ",".join((
    "-*", "bugprone-argument-comment", "bugprone-branch-clone", "bugprone-copy-constructor-init",
    "bugprone-dangling-handle", "bugprone-inaccurate-erase", "bugprone-infinite-loop",
    "bugprone-integer-division", "bugprone-move-forwarding-reference",
    "bugprone-parent-virtual-call", "bugprone-sizeof-expression", "bugprone-string-constructor",
    "bugprone-swapped-arguments", "bugprone-terminating-continue",
    "bugprone-throw-keyword-missing", "bugprone-too-small-loop-variable", "bugprone-unused-raii",
    "bugprone-unused-return-value", "bugprone-use-after-move", "concurrency-mt-unsafe",
    "misc-redundant-expression", "modernize-use-override", "performance-for-range-copy",
    "performance-inefficient-vector-operation", "performance-move-const-arg",
    "performance-noexcept-move-constructor", "performance-unnecessary-copy-initialization"))
# Of GCC, or for its precompiled headers.
GCC_ONLY = ("-std=c++23", "-include", "-fpch-preprocess", "-fno-semantic-interposition",
            "-Winvalid-pch", "-Wno-maybe-uninitialized", "-Wno-mismatched-new-delete",
            "--param", "ggc-min-heapsize=2000000")
# libstdc++ 12 hides std::expected from clang, which tells an older number of concepts. GCC's
# -Wconversion leaves signs alone.
CLANG_ONLY = ("-std=c++2b", "-U__cpp_concepts", "-D__cpp_concepts=202002L", "-Wno-macro-redefined",
              "-Wno-builtin-macro-redefined", "-Wno-sign-conversion")
BATCH_MAX = 12
# Roughly what a file declares outside of functions and classes: two such may not meet.
DECLARED = re.compile(r"^(?!namespace|template|TEST_|static_assert|using (?:namespace|[\w:]+;))"
                      r"(?:(?:struct|class) (\w+)"
                      r"|(?=\w)[^(={\n]*?(?<!::)\b(\w+)(?:\[\w*\])? ?(?:[(={;]|: ))", re.M)


@dataclass
class Unit:
    """A file as it is built."""
    file: Path
    arguments: list[str]
    # Itself and the headers that it includes, without those of the system.
    sources: list[Path]

    def key(self) -> str:
        """Of all that the findings depend on."""
        command = "\0".join((TIDY, CHECKS, *self.arguments)).replace(str(ROOT), "")
        told = hashlib.sha256(command.encode())
        for source in (ROOT / ".clang-tidy", *self.sources):
            told.update(f"\0{source.relative_to(ROOT)}\0".encode() + source.read_bytes())
        return told.hexdigest()

    def has_passed(self) -> bool:
        # Without its headers the key would be too short.
        return bool(self.sources) and (PASSED / self.key()).exists()

    def flags(self) -> list[str]:
        """Without the compiler and the names of its files."""
        return [word for before, word in itertools.pairwise(self.arguments)
                if not {before, word} & {"-o", "-c"}]

    def names(self) -> set[str]:
        return {"".join(found) for found in DECLARED.findall(self.file.read_text())}


def included() -> dict[str, list[Path]]:
    """What each object was made of, as the compiler told ninja."""
    done = subprocess.run(["ninja", "-C", BUILD, "-t", "deps"], capture_output=True, text=True,
                          check=True)
    out: dict[str, list[Path]] = {}
    sources: list[Path] = []
    for line in done.stdout.splitlines():
        if line.startswith("    "):
            path = Path(os.path.normpath(BUILD / line.strip()))
            if path.is_relative_to(ROOT) and path.suffix != ".gch":
                sources.append(path)
        elif line:
            sources = out.setdefault(line.partition(":")[0], [])
    return out


def unit_of(file: Path, built: Unit) -> Unit:
    """The header by itself, with the command of a file that includes it."""
    return Unit(file, [str(file) if word == str(built.file) else word for word in built.arguments],
                [source for source in built.sources if source != built.file])


def units(files: list[Path]) -> list[Unit]:
    """Those of the files that are built, with their commands as clang takes them, and the headers
    that none of those includes."""
    of_objects = included()
    built = {}
    for entry in json.loads((BUILD / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        sources = of_objects.get(words[words.index("-o") + 1], [])
        # GCC does not name again what is in a precompiled header.
        for before, word in itertools.pairwise(words):
            if sources and before == "-include":
                sources = sources + of_objects[f"{Path(word).relative_to(BUILD)}.gch"]
        # Behind the compiler, which the compiler cache starts.
        first = next(at for at, word in enumerate(words) if word.endswith(("c++", "g++")))
        kept = [word for before, word in itertools.pairwise(words[first:])
                if word not in GCC_ONLY and before != "-include"]
        file = Path(entry["file"])
        built[file] = Unit(file, ["clang++-16", *kept, *CLANG_ONLY], sources)
    out = [built[file] for file in files if file in built]
    seen = {source for unit in out for source in unit.sources}
    for header in sorted(set(files) - seen):
        if users := [unit for unit in built.values() if header in unit.sources]:
            # What else that one includes decides how often the header is looked at.
            out.append(unit_of(header, min(users, key=lambda unit: len(unit.sources))))
    DATABASE.mkdir(parents=True, exist_ok=True)
    (DATABASE / "compile_commands.json").write_text(json.dumps([
        {"directory": str(BUILD), "file": str(unit.file), "arguments": unit.arguments}
        for unit in out]))
    return out


def git(*words: str) -> str:
    return subprocess.run(["git", "-C", ROOT, *words], capture_output=True, text=True,
                          check=True).stdout


def unlike_passed_commit(built: list[Unit]) -> list[Unit]:
    """All of them if the rules are others than they were there."""
    names = (git("diff", "-z", "--no-renames", "--name-only", PASSED_COMMIT)
             + git("ls-files", "-z", "--others", "--exclude-standard")).split("\0")
    rules = git("show", f"{PASSED_COMMIT}:{Path(__file__).resolve().relative_to(ROOT)}")
    if (os.environ.get("MUSTER_TEST_LONG") == "1" or ".clang-tidy" in names
            or not all(f'"{rule}"' in rules for rule in (TIDY, *CHECKS.split(",")))):
        return built
    changed = {ROOT / name for name in names}
    changed |= {BUILD / name.replace(".proto", ".pb.h") for name in names}
    return [unit for unit in built
            if not unit.sources or changed.intersection((unit.file, *unit.sources))]


def batches(waiting: list[Unit]) -> list[list[Unit]]:
    """Of neighbours with the same flags and no name in common; the largest first."""
    made: list[tuple[list[Unit], set[str]]] = []
    for unit in waiting:
        names = unit.names()
        for batch, taken in made:
            if len(batch) < BATCH_MAX and batch[0].flags() == unit.flags() and not names & taken:
                batch.append(unit)
                taken |= names
                break
        else:
            made.append(([unit], names))
    return sorted((batch for batch, _ in made), key=len, reverse=True)


def tidy(batch: list[Unit], files: list[Path]) -> list[str]:
    """All that it says of the units and of those of the files that they include."""
    own = {source for unit in batch for source in (unit.file, *unit.sources)}
    lines = [{"name": str(file)} for file in files if file in own]
    words = [TIDY, "--quiet", f"--checks={CHECKS}", f"--line-filter={json.dumps(lines)}"]
    with tempfile.NamedTemporaryFile("w", suffix=".cpp", dir=DATABASE) as joined:
        if len(batch) == 1:
            words += ["-p", str(DATABASE), str(batch[0].file)]
        else:
            joined.writelines(f'#include "{unit.file}"\n' for unit in batch)
            joined.flush()
            # One file's names would shadow another's. GCC looks for that in each alone.
            words += ["--header-filter=.*", joined.name, "--", *batch[0].flags(), "-Wno-shadow"]
        done = subprocess.run(words, cwd=ROOT, capture_output=True, text=True, check=False)
    if done.returncode:
        return ((done.stdout + done.stderr).strip().splitlines()
                or [f"{batch[0].file}: {TIDY} ended with {done.returncode}"])
    return []


def findings(batch: list[Unit], files: list[Path]) -> list[str]:
    said = tidy(batch, files) if batch else []
    if not said:
        PASSED.mkdir(parents=True, exist_ok=True)
        for unit in batch:
            (PASSED / unit.key()).touch()
        return []
    errors = [line for line in said if "error:" in line] or said
    if len(batch) == 1:
        return [line.replace(f"{ROOT}/", "") for line in errors]
    named = [unit for unit in batch if any(str(unit.file) in line for line in errors)] or batch
    parts = [[unit] for unit in named] + [[unit for unit in batch if unit not in named]]
    return [line for part in parts for line in findings(part, files)]


def check(files: list[Path]) -> list[str]:
    built = units(files)
    # Fuzz targets have a build of their own, with clang.
    missing = {file for file in files if file.suffix == ".cpp"
               and ROOT / "tests/fuzz" not in file.parents} - {unit.file for unit in built}
    waiting = [unit for unit in unlike_passed_commit(built) if not unit.has_passed()]
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        found = list(pool.map(lambda batch: findings(batch, files), batches(waiting)))
    return ([f"{file.relative_to(ROOT)}: is not built" for file in sorted(missing)]
            + sorted({line for lines in found for line in lines}))
