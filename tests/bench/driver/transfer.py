"""Seconds that `musterctl config import` and `export` take for many configs on one node."""

import json
import statistics
import sys
import time

from harness.support.archives import unzipped, zipped
from system.backup.shell import Shell

from .main import parser_for, show_and_report
from .resources import Row

TARGET_CONFIGS, TARGET_S = 10_000, 10


def configs(count: int) -> dict[str, str]:
    """Of about 1 KiB each, in ten groups that follow one another."""
    return {f"group-{number * 10 // count}/app-{number}.yml":
            "".join(f"setting-{line}: value-{number * line}\n" for line in range(40))
            for number in range(count)}


def one_round(files: dict[str, str]) -> dict[str, float]:
    metadata = [{"group": name.split("/")[0], "dataId": name.split("/")[1], "type": "yaml"}
                for name in files]
    seconds = {}
    with Shell() as shell:
        node = shell.node().start()
        (shell.folder / "in.zip").write_bytes(
            zipped({**files, ".metadata.yml": json.dumps({"metadata": metadata}, indent=1)}))
        for name, words in (("import", ("import", "in.zip")), ("export", ("export", "out.zip")),
                            ("overwrite", ("import", "out.zip", "--policy", "overwrite"))):
            began = time.monotonic()
            shell.does("config", "--node", node.address, *words)
            seconds[name] = time.monotonic() - began
        assert files.items() <= unzipped((shell.folder / "out.zip").read_bytes()).items()
    return seconds


def main() -> int:
    parser = parser_for("--transfer", __doc__)
    parser.add_argument("--configs", type=int, default=TARGET_CONFIGS, help="default 10000")
    parser.add_argument("--rounds", type=int, default=3, help="default 3; medians are shown")
    options = parser.parse_args()
    if min(options.configs, options.rounds) < 1:
        parser.error("--configs and --rounds are at least 1")
    rounds = [one_round(configs(options.configs)) for _ in range(options.rounds)]
    limits = {"import": TARGET_S} if options.configs == TARGET_CONFIGS else {}
    rows = [Row(f"{name} of {options.configs} configs",
                statistics.median(each[name] for each in rounds), "s", limits.get(name))
            for name in rounds[0]]
    return show_and_report(rows, {"configs": options.configs, "rounds": options.rounds})


if __name__ == "__main__":
    sys.exit(main())
