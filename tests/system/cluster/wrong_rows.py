"""A row that one node alone has is found by comparing the members' tables, and goes."""

from pathlib import Path

from harness.support.commands import run
from harness.support.http_client import fetch
from harness.support.server import Server, wait_until
from system.cluster.growing import CONFIGS, shows
from system.cluster.stage import Stage

GROUP = DATA_ID = "compared"
FOUND_S_MAX = 60
FOUND = "differs from the majority's; its replica"
REBUILT = "the replica on this node has been rebuilt"


def change_row(node: Server, text: str) -> None:
    """In the tables of a node that does not run."""
    program = Path(node.binary).with_name("musterd-change-row")
    run(program, node.data, GROUP, DATA_ID, text, timeout_s=60)


def wrong_rows(stage: Stage) -> None:
    """Each node in turn; clients go on writing elsewhere."""
    stage.expects_differences = True
    form = {"group": GROUP, "dataId": DATA_ID, "content": "right"}
    assert fetch("POST", stage.nodes[0].url(CONFIGS), form=form, timeout_s=10).ok().text == "true"
    found = 0
    for number in stage.rounds(2):
        node = stage.nodes[number % len(stage.nodes)]
        wait_until(lambda node=node: shows(node, DATA_ID, "right"), FOUND_S_MAX,
                   f"{node.name} has the row")
        assert node.stop(30) == 0, f"{node.name} did not end well"
        change_row(node, f"wrong-{number}")
        since = {each: len(each.log_text()) for each in stage.nodes}
        node.start()
        wait_until(lambda since=since: any(FOUND in each.log_text()[begun:]
                                           for each, begun in since.items()),
                   FOUND_S_MAX, f"the wrong row of {node.name} is found")
        # The others serve its reads meanwhile, and a second wrong row would leave no majority.
        wait_until(lambda node=node, since=since: REBUILT in node.log_text()[since[node]:],
                   FOUND_S_MAX, f"{node.name} has rebuilt its replica")
        wait_until(lambda node=node: shows(node, DATA_ID, "right"), FOUND_S_MAX,
                   f"{node.name} shows what the others show")
        found += 1
    stage.figures["wrong_rows"] = found
