#!/usr/bin/env python3
"""Muster and a real Consul. Arguments: names of themes, checks or modules. $SEEDS: "1 2 3"."""

import collections
import os
import sys
import tempfile
from functools import partial
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from apis.consul import command_line, dice, differential, real
from harness.support.consul_api import consul_node
from harness.support.consul_tally import Tally


def main() -> int:
    found = real.find()
    if not found:
        print("SKIP: there is no real Consul: set CONSUL, or put consul or micromamba on the PATH")
        print("0 passed, 0 failed, 1 skipped")
        return 0
    program = found

    def sequences(tally: Tally) -> None:
        tally.in_turn([differential.planted_differences_are_found], program)
        tolerated: collections.Counter[str] = collections.Counter()
        for theme in dice.THEMES:
            if theme in sys.argv or tally.chosen([differential.play]):
                for seed in os.environ.get("SEEDS", "1 2 3").split():
                    tally.count(f"{theme}, seed {seed}",
                                partial(differential.play, program, theme, seed, tolerated))
        for reason, count in tolerated.most_common():
            print(f"{count:6} times tolerated: {reason}")

    def commands(tally: Tally) -> None:
        for checks, settings in ((command_line.CHECKS, {"consul.node-name": real.NODE}),
                                 ([command_line.acl], command_line.ACL_SETTINGS)):
            if tally.chosen(checks):
                with (tempfile.TemporaryDirectory(dir="/tmp") as folder,
                      consul_node("commands", {
                          **settings, "consul.unix-socket.path": f"{folder}/{command_line.SOCKET}",
                      }) as (_, ports)):
                    tally.in_turn(checks, command_line.Cli(program, ports.api, Path(folder)))

    return Tally().play([sequences, commands])


if __name__ == "__main__":
    sys.exit(main())
