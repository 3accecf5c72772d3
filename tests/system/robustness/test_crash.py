"""No acknowledged write is lost or torn when the server dies under the load of crash.py."""

import random
import shutil
import statistics

import pytest

from harness.support.server import Server
from system.robustness import crash
from system.upgrade.fixtures import TODAY


@pytest.mark.parametrize(("suffix", "cycles"), [
    pytest.param("", 200 if crash.LONG else 50, id="sigkill"),
    # This server keeps unsynced data in memory, so SIGKILL acts as a power loss.
    pytest.param("-fault", 20, id="power-loss")])
def test_acknowledged_writes_survive(suffix: str, cycles: int, seed: int,
                                     pytestconfig: pytest.Config) -> None:
    rng = random.Random(seed)
    writers = [crash.Writer(n, random.Random(rng.random())) for n in range(crash.WRITERS)]
    lost: list[str] = []
    starts: list[float] = []
    with Server(name="crash", binary=f"{TODAY}{suffix}", ready_s=60,
                settings=crash.NO_PROBES | crash.SETTINGS) as server:
        try:
            for cycle in range(pytestconfig.option.count or cycles):
                crash.load_and_kill(server, writers, rng)
                if rng.random() < crash.TORN_SHARE:
                    crash.tear_end(server, rng)
                starts.append(crash.start_again(server, rng))
                lost += [f"cycle {cycle + 1}: {each}" for each in crash.check_all(server, writers)]
            assert not lost, f"{len(lost)} keys: " + "; ".join(lost[:5])
        except AssertionError:
            kept = server.log_path.with_name(f"crash-data-{seed}")
            shutil.copytree(server.data, kept, dirs_exist_ok=True)
            print(f"data kept in {kept}, log in {server.log_path}")
            raise
        finally:
            acked = sum(writer.acked for writer in writers)
            print(f"board: suite=crash acked_writes={acked} lost={len(lost)} kills={len(starts)}")
    print(f"{sum(writer.refused for writer in writers)} writes refused; start "
          f"median {statistics.median(starts):.2f} s, longest {max(starts):.2f} s")
    assert acked, "no write was acknowledged"
