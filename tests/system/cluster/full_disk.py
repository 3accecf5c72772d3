"""The disk of one node is full for a while."""

import time

from harness.support.server import Server, wait_until
from harness.support.volume import SmallVolume
from system.cluster.stage import RETURN_S_MAX, Stage

VOLUME_MIB = 96
BIG = 100_000


def write_until_not_ready(stage: Stage, victim: Server, volume: SmallVolume) -> None:
    """A log has some room of its own, which is to be used up first."""
    client = stage.client(stage.others(victim)[0], "big")

    def is_not_ready() -> bool:
        # The node makes room whenever it deletes an obsolete file.
        volume.fill()
        client.publish("big/big", f"{time.monotonic_ns()}{BIG * 'x'}")
        return not victim.ready()
    with client:
        wait_until(is_not_ready, RETURN_S_MAX, f"{victim.name} reports that it can store nothing")


def full_disk(stage: Stage) -> None:
    """It says that it is not ready, the others go on, and it is back by itself."""
    victim = stage.nodes[0]
    stage.play(1)
    stage.cluster.kill9([victim])
    volume = SmallVolume(victim.data, VOLUME_MIB)
    usual = victim.wrap
    victim.wrap = [*volume.inside, *usual]
    returns = []
    try:
        stage.cluster.start([victim])
        for _ in stage.rounds(1):
            stage.wait_for_writes_at(victim)
            since = time.monotonic_ns()
            write_until_not_ready(stage, victim, volume)
            stage.wait_for_progress(since, f"the disk of {victim.name} is full")
            stage.note_outages(since)
            stage.play(2)
            volume.free()
            freed = time.monotonic()
            victim.wait_ready(RETURN_S_MAX)
            stage.wait_for_writes_at(victim)
            returns.append(time.monotonic() - freed)
        assert "storage works again" in victim.log_text(), "it was restarted"
        # What it has now is what is judged, from its usual disk.
        stage.cluster.kill9([victim])
        volume.move_back()
        victim.wrap = usual
        stage.cluster.start([victim])
    finally:
        if victim.wrap is not usual:
            victim.kill9()
        volume.close()
    stage.figures["return_s_max"] = round(max(returns), 1)
