"""Real nodes that found, join and leave a cluster with --join and --bootstrap-expect."""

import contextlib
import http.client
import re
import time

import pytest

from harness.support.assertions import in_parallel
from harness.support.commands import attempt, run
from harness.support.http_client import fetch
from harness.support.server import Server, wait_until
from system.cluster.growing import READY_S, members, musterctl
from system.cluster.joining import TOKEN, Site, expect_waiting, readiness
from system.operations.command_line import ctl


def refusal(node: Server) -> str:
    assert node.process.wait(READY_S) == 2, node.log_tail()
    return node.log_tail(3)


def create_token(node: Server, lifetime: str) -> str:
    return run(node.binary, "--data", node.data, "--create-join-token", lifetime,
               timeout_s=60).strip()


def write_often(node: Server, count: int) -> None:
    with contextlib.closing(http.client.HTTPConnection(node.address, timeout=30)) as line:
        for number in range(count):
            line.request("POST", f"/nacos/v1/cs/configs?dataId=a&group=a&content={number}")
            assert line.getresponse().read() == b"true"


def test_founds_once_and_replaces_lost_disks(site: Site) -> None:
    args = (*site.join(1, 2, 3), "--bootstrap-expect", "3")
    site.start(1, *args)
    expect_waiting(site.start(2, *args), "every address of --join responds", site.address(3))
    site.start(3, *args)
    site.fill(1)
    site.expect_members(1, 2, 3)
    assert "node certificates and join tokens" in site.nodes[1].log_text()
    assert (site.data(2) / "AUTHORITY").stat().st_mode & 0o077 == 0

    site.lose_disk(2)
    site.start(2, *args)
    site.expect_members(1, 2, 3)
    site.expect_votes(1, 4 * 3)
    site.expect_directory_known(2, to=3)

    # Three empty nodes are enough to found a cluster, but the data holder is down.
    site.nodes[3].kill9()
    site.lose_disk(1)
    site.lose_disk(2)
    empty = [site.start(number, *args) for number in (1, 2, 4)]
    for node in empty:
        expect_waiting(node, "every address of --join responds", "127.0.0.3")
    site.start(3, *args)
    for node in empty:
        expect_waiting(node, "joining the cluster", "no leader or no majority")
        assert not (node.data / "FOUNDERS").exists()

    site.nodes[3].stop()
    offline = [site.nodes[3].binary, "--data", str(site.data(3)), "--storage.partitions=3"]
    cluster = run(*offline, "--recovery-report").split("Cluster: ")[1].split()[0]
    run(*offline, "--force-new-cluster", cluster)
    site.start(3, *args)
    site.expect_members(1, 2, 3, 4)
    assert all(TOKEN not in node.log_text() for node in site.nodes.values())


def test_joins_at_once_and_during_an_election(site: Site) -> None:
    for number in (1, 2, 3):
        site.start(number, *site.join(1), "--bootstrap-expect", "3")
    site.fill(1)
    site.expect_members(1, 2, 3)
    # Without a majority there is no leader until the frozen nodes continue.
    with site.nodes[2].paused(), site.nodes[3].paused():
        joining = [site.start(number, *site.join(1), "--cluster.leave-on-shutdown=true")
                   for number in (4, 5)]
        for node in joining:
            expect_waiting(node, "joining the cluster", "cannot change its members yet")
    site.expect_members(1, 2, 3, 4, 5)
    site.expect_votes(1, 5 + 3 * 3)

    for node in joining:
        node.process.terminate()
    for node in joining:
        assert node.process.wait(READY_S) == 0
        assert "this node has left the cluster" in node.log_text(), node.log_tail()
    site.expect_members(1, 2, 3)

    # It has its old directory, and needs no token because it has the CA.
    returned = site.start(4, *site.join(1), token="")
    site.expect_members(1, 2, 3, 4)
    musterctl(site.nodes[1], "remove", site.address(4), "--wait")
    removed = "the node was removed from the cluster"
    wait_until(lambda: removed in readiness(returned), READY_S,
               "a node that an operator removes does not join again")
    site.expect_members(1, 2, 3)


def test_accepts_only_valid_tokens(site: Site) -> None:
    first = site.start(1, token="")
    site.fill(1)
    first.stop()
    assert "only this node with --bootstrap-expect 1" in refusal(site.start(1, *site.join(2)))
    first = site.start(1, "--bootstrap-expect", "1")
    first.wait_ready()

    wrong = site.start(2, *site.join(1), token="another-secret-of-enough-length")
    expect_waiting(wrong, "no address of --join", "did not accept the join token")
    first.wait_for_log("its join token is wrong")
    wrong.kill9()
    assert "at least 20 characters" in refusal(site.start(2, *site.join(1), token="short"))

    expired = create_token(first, "1s")
    wait_until(lambda: time.time() > int(expired.split(".")[1]), READY_S, "the token expires")
    assert "has expired" in refusal(site.start(2, *site.join(1), token=expired))
    token = create_token(first, "1h")
    extended = f"muster-join.{token.split('.')[1]}.{expired.split('.')[2]}"
    forged = site.start(3, *site.join(1), token=extended)
    expect_waiting(forged, "no address of --join", "did not accept the join token")
    without = site.start(4, *site.join(1), token="")
    expect_waiting(without, "no address of --join")
    misnamed = site.start(5, *site.join(1), "--advertise", "127.0.0.6")
    expect_waiting(misnamed, "joining the cluster", "check --advertise")

    site.start(2, *site.join(1), token=token)
    site.expect_members(1, 2)
    assert not any((site.data(number) / "AUTHORITY").exists() for number in (3, 4))
    site.nodes[2].stop()
    site.start(2, *site.join(1), token=expired)
    site.expect_members(1, 2)


def test_is_ready_only_with_its_administrator(site: Site) -> None:
    for number in (1, 2):
        # With a token, a member list takes the place of both join options.
        site.start(number, "--members", site.join(1, 2)[1], "--security.mode=strict",
                   "--security.initial-admin-password=First-password-1")
    wait_until(lambda: "UP" in readiness(site.nodes[1]), READY_S, "node 1 is ready", 0.005)
    assert "creating the administrator" in site.nodes[1].log_text() + site.nodes[2].log_text()
    form = {"username": "nacos", "password": "First-password-1"}
    assert fetch("POST", site.nodes[1].url("/v1/auth/login"), form=form).ok().json["globalAdmin"]


def test_joins_with_certificates(site: Site) -> None:
    for folder in ("ours", "theirs"):
        ctl(f"tls init --dir '{site.folder / folder}' --node 127.0.0.1,127.0.0.2,127.0.0.3")

    def files(folder: str, number: int) -> list[str]:
        base = site.folder / folder
        return [f"--cluster.tls.ca={base}/ca.crt",
                f"--cluster.tls.certificate={base}/127.0.0.{number}.crt",
                f"--cluster.tls.key={base}/127.0.0.{number}.key"]

    site.start(1, "--members", site.address(1), *files("ours", 1), token="")
    site.fill(1)
    stranger = site.start(3, *site.join(1), *files("theirs", 3), token="")
    site.start(2, *site.join(1), *files("ours", 2), token="")
    expect_waiting(stranger, "no address of --join", "certificate is not valid")
    site.expect_members(1, 2)


def test_returns_to_a_cluster_of_one(site: Site) -> None:
    args = (*site.join(1, 2, 3), "--bootstrap-expect", "3", "--raft.snapshot-threshold=5",
            "--cluster.leave-on-shutdown=true", "--log-level=debug")
    for number in (1, 2, 3):
        site.start(number, *args, token="")
    site.fill(1)
    site.expect_members(1, 2, 3)
    for number in (2, 3):
        site.nodes[number].process.terminate()
    for number in (2, 3):
        assert site.nodes[number].process.wait(READY_S) == 0
    site.expect_members(1)
    # The log keeps 5,000 entries, so the others will need a sole voter's snapshot.
    in_parallel(lambda _: write_often(site.nodes[1], 800), range(8), 8)

    def is_compacted() -> bool:
        # Debug lines are buffered, and further ones push them into the file.
        write_often(site.nodes[1], 100)
        return bool(re.search(r"log up to index \d{4}", site.nodes[1].log_text()))
    wait_until(is_compacted, READY_S, "the log is compacted", 0.2)
    assert site.nodes[1].stop(READY_S) == 0
    assert "stops without having left" in site.nodes[1].log_text()
    for number in (1, 2, 3):
        site.start(number, *args, token="")
    site.expect_members(1, 2, 3)
    site.expect_votes(1, 4 * 3)
    assert "was installed" in site.nodes[2].log_text(), "no snapshot was needed"


def test_serves_during_the_removal_delay(site: Site) -> None:
    for number in (1, 2, 3, 4):
        site.start(number, *site.join(1), "--bootstrap-expect", "3", "--cluster.removal-delay=3600")
    site.fill(1)
    site.expect_members(1, 2, 3, 4)
    musterctl(site.nodes[1], "remove", site.address(4))
    wait_until(lambda: int(members(site.nodes[1])[site.address(4)]["votes"]) == 0
               and "being removed" in readiness(site.nodes[4]), READY_S, "the node is drained")
    write_often(site.nodes[4], 200)
    assert "being removed" in readiness(site.nodes[4])
    # Nothing waits for a member that has stopped.
    site.nodes[4].kill9()
    site.expect_members(1, 2, 3)


def test_follows_names_whose_addresses_change(site: Site) -> None:
    if attempt("unshare", "--map-root-user", "--mount", "true").returncode:
        pytest.skip("changing DNS names needs mount namespaces")
    hosts = site.folder / "hosts"

    def name(addresses: dict[int, int]) -> None:
        hosts.write_text("".join(f"127.0.0.{last} n{number}.test all.test\n"
                                 for number, last in addresses.items()))

    def start(number: int, last: int) -> None:
        site.start(number, "--join", f"all.test:{site.port}", "--bootstrap-expect", "3",
                   "--advertise", f"n{number}.test", host=f"127.0.0.{last}")

    site.wrap = ["unshare", "--map-root-user", "--mount", "sh", "-c",
              'mount --bind "$0" /etc/hosts && RESOLV_MULTI=on exec "$@"', str(hosts)]
    names = {f"n{number}.test:{site.port}" for number in (1, 2, 3)}
    name({1: 1, 2: 2, 3: 3})
    for number in (1, 2, 3):
        start(number, number)
    site.fill(1)
    site.expect_members(1, 2, 3, names=names)
    for node in site.nodes.values():
        node.kill9()
    # Two nodes swap their addresses, and the third gets a new one.
    name({1: 2, 2: 1, 3: 13})
    for number, last in ((1, 2), (2, 1), (3, 13)):
        start(number, last)
    site.expect_members(1, 2, 3, names=names)
    site.nodes[3].kill9()
    name({1: 2, 2: 1, 3: 23})
    start(3, 23)
    site.expect_members(1, 2, 3, names=names)
