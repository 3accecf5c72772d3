"""Operators start members with wrong lists, or with wrong data directories: what was
acknowledged stays, and each node serves as the member it is, or says why it does not."""

import shutil
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from harness.support.server import Server, wait_until
from system.cluster.stage import Stage

ENDS_S = 20
NOTICED_S = 20


def started_with(node: Server, *arguments: str, **environment: str) -> None:
    """Without the list that it is usually given."""
    given, node.args = node.args, list(arguments)
    usual, node.env = node.env, {**node.env, **environment}
    try:
        node.start(wait=False)
    finally:
        node.args, node.env = given, usual


def serves_as_member(stage: Stage, node: Server) -> None:
    node.wait_ready()
    addresses = {each.address for each in stage.nodes}
    stage.cluster.wait_for_members(node, f"{node.name} is a member of its cluster",
                                   lambda all_members: set(all_members) == addresses)
    stage.wait_for_writes_at(node)


def refuses(node: Server, start: Callable[[], None], *words: str) -> None:
    """The process ends by itself; its last words name the cause."""
    before = len(node.log_text())
    start()
    code = node.process.wait(ENDS_S)
    said = node.log_text()[before:]
    assert code > 0, f"{node.name} ended with {code}:\n{said}"
    for word in words:
        assert word in said, f"{node.name} does not say '{word}':\n{said}"


def wrong_lists(stage: Stage, scratch: Path) -> None:
    first, second, third = stage.nodes
    empty = scratch / "empty.conf"
    empty.write_text("# nobody\n")

    # The others go on meanwhile: with what they acknowledge this node has to agree.
    since = time.monotonic_ns()
    stage.cluster.kill9([first])
    started_with(first)
    stage.wait_for_progress(since, "a start without a list")
    serves_as_member(stage, first)

    stage.cluster.kill9(stage.nodes)
    started_with(first, f"--cluster.conf={empty}", MODE="cluster")
    started_with(second, "--members", second.address)
    started_with(third, "--members", "127.0.0.1:1,127.0.0.1:2")
    for node in stage.nodes:
        serves_as_member(stage, node)

    stage.cluster.kill9([second])
    refuses(second, lambda: started_with(second, f"--cluster.conf={scratch}"),
            str(scratch), "cannot be read")
    refuses(second, lambda: started_with(second, "--mode", "standalone"),
            second.address, "standalone node")
    second.start()


def swapped_directories(stage: Stage, scratch: Path) -> None:
    one, other = stage.rng.sample(stage.nodes, 2)
    stage.cluster.kill9([one, other])

    def swap() -> None:
        one.data.rename(scratch / "swapped")
        other.data.rename(one.data)
        (scratch / "swapped").rename(other.data)
    swap()
    refuses(one, lambda: one.start(wait=False), f"member {other.address}", "--moved")
    refuses(other, lambda: other.start(wait=False), f"member {one.address}", "--moved")
    swap()
    stage.cluster.start([one, other])


def old_copy(stage: Stage, scratch: Path) -> None:
    """It has forgotten what it voted for and acknowledged after it was made."""
    node = stage.rng.choice(stage.nodes)
    copy, newest = scratch / "copy", scratch / "newest"
    stage.cluster.kill9([node])
    shutil.copytree(node.data, copy)
    node.start()
    stage.wait_for_writes_at(node)
    stage.cluster.kill9([node])
    node.data.rename(newest)
    copy.rename(node.data)
    seen = {each: len(each.log_text()) for each in stage.nodes}
    node.start(wait=False)
    wait_until(lambda: all("older copy" in each.log_text()[seen[each]:] for each in stage.nodes),
               NOTICED_S, "all members say that one has an older copy of its data")
    stage.wait_for_progress(time.monotonic_ns(), "the start of an old copy")
    assert node.running() and not node.ready(), f"{node.name} serves with an old copy"
    stage.cluster.kill9([node])
    shutil.rmtree(node.data)
    newest.rename(node.data)
    node.start()
    serves_as_member(stage, node)


def mistakes(stage: Stage) -> None:
    for _ in stage.rounds(1):
        with tempfile.TemporaryDirectory(dir=stage.nodes[0].data.parent) as scratch:
            for mistake in (wrong_lists, swapped_directories, old_copy):
                mistake(stage, Path(scratch))
