#!/usr/bin/env python3
"""Plants known bugs into the core and sees whether the simulation finds them.

Each tests/sim/bugs/NN-name.patch is one mistake: what is wrong and which rule it
breaks, the world that has to find it (a line `World: name`; without one, random),
then a diff. It is applied to a copy of its files, and raft_sim, built with
those, runs seeds until one breaks a promise or the budget of seeds is used up. The
unpatched one has to pass the same seeds, else a catch proves nothing. A verdict
depends on the seeds only, not on how fast the machine is. A bug that needs too rare an
order of events for seeds to find it names a script instead (`World: scripts/NAME.txt`).

Without --all and names, every patch must apply, but only a sample is built and run.
With --if-changed, not even that is, if it has passed with the same sources.
"""

import argparse
import functools
import os
import re
import resource
import shutil
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import unchanged

ROOT = Path(__file__).resolve().parents[2]
BANK = ROOT / "build/bug-bank"
RELEASE = ROOT / "build/release"
PATCHES = ROOT / "tests/sim/bugs"

BUILT = ("actors/core/cluster", "actors/core/fitness", "actors/core/raft", "tests/sim/groups",
         "tests/sim/model", "tests/sim/raft", "tests/sim/script", "tests/sim/sick")
# The other programs in its folder stay out, because the first main() would win.
MAIN = "tests/sim/tool/main.cpp"
# All the rest. Their unity batches also define what is built here; the first definition wins.
LIBRARIES = (RELEASE / "actors/core/libmuster_core.a",
             RELEASE / "actors/core/model/ai/libmuster_core_ai.a",
             RELEASE / "proto/libmuster_proto.a")
# What would be undefined behaviour in a container ends the program instead.
FLAGS = ("-std=c++23", "-O1", "-D_GLIBCXX_ASSERTIONS", "-w")
PROCESSES = 2
SAMPLE_STEP = 8
FIRST_BATCH = 25
# Seeds of the other worlds take longer and are not as many.
WORLDS_OF_ONE_GROUP = ("random", "departures", "mistakes")
SEEDS_OF_WORLD = 50
MS_OF_WORLD = {"groups": 2_000}
# Against bugs that never end or fill the memory; no verdict is taken from it. Of the
# processor, not of the clock, so that it does not matter how busy the machine is.
BATCH_CPU_S_MAX = 300
MEMORY_BYTES_MAX = 3 << 30


class Broken(Exception):
    """The bank itself does not work: nothing is shown about any bug."""


def run(command, cwd=None):
    done = subprocess.run(command, cwd=cwd, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors="replace",
                          check=False)
    if done.returncode != 0:
        raise Broken(f"{command[0]}: {done.stdout.strip()[-1500:]}")
    return done.stdout


def compile_all(sources, include, out):
    """Objects of `sources`, which are pairs of (file, name of its object)."""
    # With paths from the root, the cache serves every clone.
    launcher = ["env", f"CCACHE_BASEDIR={ROOT}", "ccache"] if shutil.which("ccache") else []
    out.mkdir(parents=True, exist_ok=True)
    made = {}
    for source, name in sources:
        made[name] = out / (name.replace("/", "_") + ".o")
        run([*launcher, os.environ.get("CXX", "c++"), *FLAGS,
             *(f"-I{folder}" for folder in (*include, ROOT, RELEASE / "proto")),
             "-c", str(source), "-o", str(made[name])], cwd=ROOT)
    return made


def link(objects, program):
    run([os.environ.get("CXX", "c++"), "-o", str(program), "-Wl,--allow-multiple-definition",
         *(["-fuse-ld=mold"] if shutil.which("mold") else []),
         *map(str, objects.values()), "-Wl,--start-group", *map(str, LIBRARIES),
         "-Wl,--end-group", "-lboost_json", "-lprotobuf", "-pthread"])
    return program


def changed_by(patch):
    return re.findall(r"^\+\+\+ b/(\S+)", patch.read_text(), re.M)


@functools.cache
def common_sources():
    """Pairs of (file, name): each file that some patch changes, and one batch of the others
    for each of the two libraries."""
    alone = {name for patch in PATCHES.glob("*.patch") for name in changed_by(patch)}
    names = [str(path.relative_to(ROOT))
             for folder in BUILT for path in sorted((ROOT / folder).rglob("*.cpp"))]
    sources = [(ROOT / name, name) for name in names if name in alone]
    sources.append((ROOT / MAIN, MAIN))
    for top in ("actors", "tests"):
        joined = BANK / f"{top}.cpp"
        joined.write_text("".join(f'#include "{name}"\n' for name in names
                                  if name.startswith(top) and name not in alone))
        sources.insert(0, (joined, top))
    return sources


def build_common():
    """Objects of the unpatched sources by their names."""
    objects = {}
    with ThreadPoolExecutor(PROCESSES) as pool:
        for made in pool.map(lambda source: compile_all([source], (), BANK / "objects"),
                             common_sources()):
            objects.update(made)
    return objects


def apply(patch):
    """Writes the patched files into a folder of the patch's name."""
    folder = BANK / patch.stem
    if not changed_by(patch):
        raise Broken(f"{patch.stem} changes nothing")
    for name in changed_by(patch):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(ROOT / name, folder / name)
    run(["patch", "-p1", "--fuzz=0", "--force", "--silent", "-i", str(patch)], cwd=folder)


def unit_of(name, folder):
    """What to compile for a patched file. A file of the libraries takes its whole batch,
    because the files beside it there may have inlined the unpatched code."""
    if not name.startswith(BUILT):
        for joined in (RELEASE / "actors/core").glob("muster_core*_batch_*.cpp"):
            if f'"{name}"' in joined.read_text():
                return joined
    return folder / name


def build_patched(patch, objects):
    """A raft_sim with the bug; only what the patch changes is compiled again."""
    folder = BANK / patch.stem
    changed = changed_by(patch)
    sources = [(unit_of(name, folder), name) for name in changed if name.endswith(".cpp")]
    if headers := [name for name in changed if name.endswith(".hpp")]:
        if not all(name.startswith(BUILT) for name in headers):
            raise Broken("a header of the libraries cannot be patched: add its folder to BUILT")
        known = {name for _, name in sources}
        sources += [source for source in common_sources() if source[1] not in known]
    made = compile_all(sources, (folder,), folder / "objects")
    return link({**objects, **made}, folder / "raft_sim")


def is_script(world):
    return world.startswith("scripts/")


def batch(program, world, first, count, ms):
    """None if all these seeds pass, else what went wrong first."""
    arguments = ["--script", world] if is_script(world) else [
        "--world", world, "--seed", str(first), "--count", str(count),
        "--ms", str(MS_OF_WORLD.get(world, ms)), "--failures", "1"]
    done = subprocess.run(
        [str(program), *arguments], cwd=ROOT / "tests/sim",
        stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, errors="replace",
        check=False)
    if done.returncode == 0:
        return None
    if done.returncode == -signal.SIGXCPU:
        raise Broken("the simulation does not end")
    found = re.search(r"^seed (\d+): (.*)$", done.stdout, re.M)
    if found:
        return int(found[1]), found[2]
    said = done.stderr.strip().splitlines()
    return first + count - 1, said[0][:150] if said else f"exit {done.returncode}"


def world_of(patch):
    named = re.search(r"^World: (\S+)$", patch.read_text(), re.M)
    return named[1] if named else "random"


def seeds_of(world, options):
    if is_script(world):
        return 1
    return options.seeds if world in WORLDS_OF_ONE_GROUP else min(options.seeds, SEEDS_OF_WORLD)


def first_failure(program, world, options):
    """What `batch` says, of growing batches, up to the budget of seeds."""
    first, count, seeds = 1, FIRST_BATCH, seeds_of(world, options)
    while first <= seeds:
        count = min(count, seeds - first + 1)
        failure = batch(program, world, first, count, options.ms)
        if failure:
            return failure
        first, count = first + count, count * 2
    return None


def check_unpatched(objects, seeds_by_world, options):
    program = link(objects, BANK / "raft_sim")
    parts = []
    for world, seeds in seeds_by_world.items():
        part = -(-seeds // PROCESSES)
        parts += [(world, n * part + 1, part) for n in range(PROCESSES)]
    with ThreadPoolExecutor(PROCESSES) as pool:
        for failure in pool.map(lambda part: batch(program, *part, options.ms), parts):
            if failure:
                raise Broken("without any bug, seed {}: {}".format(*failure))


def judge(patch, objects, options):
    """(the seed that caught it or None, line about it)"""
    begun = time.monotonic()
    world = world_of(patch)
    try:
        program = build_patched(patch, objects)
        built = time.monotonic()
        failure = first_failure(program, world, options)
    except (Broken, OSError) as problem:
        return None, f"FAIL: {patch.stem}: {problem}"
    now = time.monotonic()
    if not failure:
        return None, (f"FAIL: {patch.stem}: NOT CAUGHT by "
                      f"{seeds_of(world, options)} seeds of {world} in {now - built:.1f} s")
    return failure[0], (f"{patch.stem}: caught within {failure[0]} seeds, {now - built:.1f} s "
                        f"(built in {built - begun:.1f} s): {failure[1]}")


def sample_marker():
    """The file that records that the sample has passed with today's sources and patches."""
    sources = [path for folder in BUILT for path in (ROOT / folder).rglob("*.cpp")]
    return unchanged.marker(
        "bug-bank", LIBRARIES, [os.environ.get("CXX", "c++")],
        [Path(__file__).resolve(), *PATCHES.glob("*.patch"),
         *(ROOT / "tests/sim/scripts").glob("*.txt"),
         *unchanged.with_includes([ROOT / MAIN, *sources])])


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("names", nargs="*", help="only patches whose name has this in it")
    parser.add_argument("--seeds", type=int, default=4000, help="budget of each bug, in a world of one group")
    parser.add_argument("--ms", type=int, default=60_000, help="of trouble, per seed")
    parser.add_argument("--all", action="store_true",
                        help="every patch, and the whole budget of seeds without a bug")
    parser.add_argument("--if-changed", action="store_true",
                        help="only apply the patches if the sample has passed with these sources")
    options = parser.parse_args()
    if options.if_changed and len(sys.argv) > 2:
        parser.error("--if-changed takes no other arguments")
    bank = sorted(PATCHES.glob("*.patch"))
    patches = [each for each in bank if any(name in each.stem for name in options.names)]
    if not options.names:
        patches = bank if options.all else bank[::SAMPLE_STEP]
    # Of this process and all it starts; many of them are meant to abort.
    resource.setrlimit(resource.RLIMIT_AS, (MEMORY_BYTES_MAX, MEMORY_BYTES_MAX))
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    # The hard limit kills without a name, so it comes later.
    resource.setrlimit(resource.RLIMIT_CPU, (BATCH_CPU_S_MAX, 2 * BATCH_CPU_S_MAX))
    begun = time.monotonic()
    shutil.rmtree(BANK, ignore_errors=True)
    caught, seeds_by_world = 0, {}
    try:
        for patch in bank:
            apply(patch)
        passed_before = sample_marker() if options.if_changed else None
        if passed_before and passed_before.exists():
            print(f"All {len(bank)} patches apply. No bug was planted, because the sample has "
                  "passed with the same sources.\n1 passed, 0 failed, 0 skipped")
            return 0
        objects = build_common()
        print(f"unpatched: built in {time.monotonic() - begun:.1f} s", flush=True)
        with ThreadPoolExecutor(PROCESSES) as pool:
            verdicts = pool.map(lambda each: judge(each, objects, options), patches)
            for world, (seed, line) in zip(map(world_of, patches), verdicts):
                print(line, flush=True)
                caught += seed is not None
                seeds = seeds_of(world, options) if options.all else seed or 1
                seeds_by_world[world] = max(seeds, seeds_by_world.get(world, 0))
        check_unpatched(objects, seeds_by_world, options)
    except (Broken, OSError) as problem:
        print(f"FAIL: {problem}\n0 passed, 1 failed, {len(patches)} skipped")
        return 1
    print("unpatched: " + ", ".join(f"{seeds} seeds of {world}"
                                    for world, seeds in seeds_by_world.items()) + " pass")
    failed = len(patches) - caught
    if not patches:
        failed = 1
        print("FAIL: no bug is planted")
    if passed_before and not failed:
        passed_before.touch()
    print(f"board: suite=bug-bank planted={len(patches)} caught={caught} "
          f"seconds={time.monotonic() - begun:.0f}")
    print(f"{caught} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
