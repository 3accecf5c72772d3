"""Real nodes that must not act as a member, and what readiness and the status say of members."""

import contextlib
import json
import shutil
import subprocess
from pathlib import Path

from harness.support.checks import SkipError
from harness.support.commands import attempt
from harness.support.grpc_connection import GrpcConnection
from harness.support.nacos_payload import fields
from harness.support.server import SDK_OFFSET, Server, wait_until
from system.cluster.growing import READY_S, members, publish
from system.cluster.joining import TOKEN, Site, expect_waiting, readiness
from system.cluster.network import missing_for_namespaces
from system.cluster.states import call, expect_warning, run_musterctl, status_of

PARTITIONS = 4
# The client API is enough to tell the nodes apart, and the status needs no login this way.
GUARDED = ("--core.auth.enabled=true", "--core.auth.admin.enabled=false",
           "--security.initial-admin-password=First-password-1")
OWN_PROCESS_IDS = ["unshare", "--map-root-user", "--pid", "--kill-child", "--mount-proc"]


def founding(site: Site, *numbers: int) -> tuple[str, ...]:
    return (*site.join(*numbers), "--bootstrap-expect", str(len(numbers)))


def start_three(site: Site) -> None:
    for number in (1, 2, 3):
        site.start(number, *founding(site, 1, 2, 3))
    site.fill(1)
    site.expect_members(1, 2, 3)


def expect_no_warning(node: Server, words: str) -> None:
    def is_gone() -> bool:
        report = status_of(node)
        return bool(report.get("members")) and words not in " ".join(report["warnings"])
    wait_until(is_gone, READY_S, lambda: f"no warning has '{words}': {status_of(node)}", 0.2)


def expect_tolerance(node: Server, count: int) -> None:
    wait_until(lambda: status_of(node).get("failureTolerance") == count, READY_S,
               lambda: f"{count} more nodes can fail: {status_of(node)}", 0.2)


def test_a_clone_does_not_displace_the_member(site: Site) -> None:
    start_three(site)
    real = site.nodes[3]
    with real.paused():
        shutil.copytree(site.data(3), site.data(13))
    clone_args = (*founding(site, 1, 2, 3), "--advertise", real.host)
    clone = site.start(13, *clone_args)
    expect_waiting(clone, "another process is running as the same member")
    expect_warning(site.nodes[1], f"a second process claims to be member {real.address}")
    publish(real, "beside", "the clone")
    clone.kill9()

    real.restart()
    site.expect_members(1, 2, 3)
    assert "older copy" not in real.log_text()

    real.kill9()
    outdated = site.start(13, *clone_args, host=real.host)
    expect_waiting(outdated, "its data directory is an outdated copy")
    expect_warning(site.nodes[1], f"{real.address} was started with an older copy")
    outdated.kill9()
    real.start()
    expect_no_warning(site.nodes[1], "older copy")


def test_a_clone_stays_refused_when_the_member_stops(site: Site) -> None:
    """It lacks writes that the member has acknowledged, so it must never vote."""
    start_three(site)
    real = site.nodes[3]
    with real.paused():
        shutil.copytree(site.data(3), site.data(13))
    age = (site.data(3) / "AGE").read_bytes()
    clone = site.start(13, *founding(site, 1, 2, 3), "--moved",
                       f"{real.address}={site.address(13)}")
    expect_warning(site.nodes[1], f"a second process at {clone.address} claims to be member")
    wait_until(lambda: (site.data(3) / "AGE").read_bytes() != age, READY_S, "the age increases")
    # A checksum line precedes a pb.DirectoryAge. The other nodes store its first field.
    _, use = next(fields((site.data(3) / "AGE").read_bytes().partition(b"\n")[2]))
    for number in (1, 2):
        wait_until(lambda number=number: use in (site.data(number) / "KNOWN").read_bytes(),
                   READY_S, f"node {number} knows the new age")
    real.kill9()
    expect_waiting(clone, "its data directory is an outdated copy")
    real.start()
    site.expect_members(1, 2, 3)


def test_weaker_settings_need_consent(site: Site) -> None:
    def is_open(node: Server) -> bool:
        return call(node, "GET", "/nacos/v1/cs/configs", dataId="key-0", group="key-0")[0] == 200

    def restart(number: int, *args: str) -> Server:
        site.nodes[number].kill9()
        return site.start(number, *site.join(1, 2, 3), *args)

    start_three(site)
    first = restart(1, *GUARDED)
    first.wait_ready()
    expect_warning(site.nodes[2], f"member {site.address(3)} has weaker security settings")
    # A member whose turn has not come yet can restart with its old settings.
    restart(3).wait_ready()
    for number in (2, 3):
        restart(number, *GUARDED).wait_ready()
    expect_no_warning(first, "security settings")

    joining = site.start(4, *site.join(1))
    expect_waiting(joining, "joining the cluster", "it lacks core.auth.enabled=true")
    expect_warning(first, f"{site.address(4)} is refused")
    # SDKs would use its placeholder token at the other members too.
    assert call(joining, "POST", "/nacos/v1/auth/login", username="a", password="b")[0] == 503
    assert site.address(4) not in members(first)
    assert run_musterctl(first, "member", "add", site.address(4)).returncode == 0
    first.wait_for_log(f"connection from {site.address(4)}: {site.address(4)} is refused")
    assert not joining.ready() and not is_open(joining)
    joining.kill9()
    assert run_musterctl(first, "member", "remove", site.address(4), "--wait").returncode == 0

    weak = restart(3)
    expect_waiting(weak, "its security settings differ", "--security.allow-downgrade=true")
    expect_warning(first, f"{site.address(3)} is refused")
    assert not is_open(weak)
    for number in (3, 2, 1):
        restart(number, "--security.allow-downgrade=true").wait_ready()
        assert is_open(site.nodes[number])
    expect_warning(site.nodes[1], f"member {site.address(3)} has security.allow-downgrade=true")
    restart(3).wait_ready()


def test_replaces_the_next_disk_as_soon_as_all_are_ready(site: Site) -> None:
    start_three(site)
    for number in (1, 2):
        site.lose_disk(number)
        fresh = site.start(number, *founding(site, 1, 2, 3))
        wait_until(lambda fresh=fresh: "UP" in readiness(fresh), READY_S,
                   f"{fresh.address} is ready", 0.005)
        # A partition whose leadership is moving reports no voters.
        listed = json.loads(call(fresh, "GET", "/muster/v1/cluster/members")[1])
        [own] = [each for each in listed["members"] if each["address"] == fresh.address]
        assert own["votes"] == listed["groupsKnown"], f"ready before it votes: {listed}"
    site.expect_members(1, 2, 3)
    site.expect_votes(1, 3 * PARTITIONS)


def test_status_reports_absent_members(site: Site) -> None:
    start_three(site)
    first = site.nodes[1]
    expect_tolerance(first, 1)
    assert "Can fail:       1 more node\n" in run_musterctl(first, "status").stdout
    site.nodes[3].kill9()
    expect_tolerance(first, 0)
    expect_warning(first, f"musterctl member remove {site.address(3)}")

    site.nodes[2].kill9()
    wait_until(lambda: members(first).get(site.address(3), {}).get("neededBy")
               == list(range(PARTITIONS)), READY_S,
               lambda: f"all partitions need the absent member: {members(first)}", 0.2)
    for number in (2, 3):
        site.nodes[number].start(wait=False)
    site.expect_members(1, 2, 3)

    expect_removal_explained(site, 3)


def expect_removal_explained(site: Site, number: int) -> None:
    removed, reason = site.nodes[number], "the node was removed from the cluster"
    removal = ("member", "remove", site.address(number), "--wait")
    removed.wait_ready()
    with contextlib.closing(GrpcConnection(removed.host, removed.port + SDK_OFFSET)) as sdk:
        assert run_musterctl(site.nodes[1], *removal).returncode == 0
        wait_until(lambda: reason in readiness(removed), READY_S, "the node knows of its removal")
        # After a code from 300 to 399, the Go and Python SDKs would stay on this node.
        refusal = sdk.call("HealthCheckRequest", {}, "internal")[1]
        assert refusal["errorCode"] == 503 and reason in refusal["message"], refusal
    assert reason in run_musterctl(removed, "member", "list").stderr
    assert reason in run_musterctl(removed, *removal).stderr
    components = json.loads(call(removed, "GET", "/health")[1])["components"]
    assert reason in components["cluster"]["message"], components


def need_own_process_ids() -> None:
    if subprocess.run([*OWN_PROCESS_IDS, "true"], capture_output=True, check=False).returncode:
        raise SkipError("needs root, for PID namespaces")


def test_nodes_with_equal_process_ids_form_a_cluster(site: Site) -> None:
    """They also share this machine's MAC addresses, as some containers do."""
    need_own_process_ids()
    site.wrap = OWN_PROCESS_IDS
    for number in (1, 2):
        site.start(number, *founding(site, 1, 2))
    site.fill(1)
    site.expect_members(1, 2)


def test_nodes_without_ipv4_form_a_cluster(stack: contextlib.ExitStack) -> None:
    """Their network has no IPv4 address at all, and each node has the process ID 1."""
    need_own_process_ids()
    if missing_for_namespaces() or not Path("/proc/net/if_inet6").exists():
        raise SkipError("needs root, and a kernel with IPv6")
    hosts = ["fd00::1", "fd00::2"]
    addresses = [f"[{host}]:8848" for host in hosts]
    setup = ["ip link set lo up", "ip -4 address flush dev lo",
             *(f"ip address add {host}/128 dev lo nodad" for host in hosts), "echo", "cat"]
    network = stack.enter_context(subprocess.Popen(
        ["unshare", "--net", "sh", "-ec", "; ".join(setup)], stdin=subprocess.PIPE,
        stdout=subprocess.PIPE))
    assert network.stdout and network.stdout.readline(), "the network was not set up"
    inside = ["nsenter", "--target", str(network.pid), "--net"]
    for number, host in enumerate(hosts):
        node = stack.enter_context(contextlib.closing(Server(
            host=host, port=8848, name=f"ipv6-{number}", wrap=[*inside, *OWN_PROCESS_IDS],
            args=["--join", ",".join(addresses), "--bootstrap-expect", "2",
                  "--storage.partitions=3"], env={"MUSTER_CLUSTER_JOIN_TOKEN": TOKEN})))
        node.start(wait=False)

    def musterctl(*words: str) -> subprocess.CompletedProcess[str]:
        return attempt(*inside, Path(node.binary).with_name("musterctl"), *words, input="content")
    wait_until(lambda: musterctl("config", "put", "a", "--node", addresses[0]).returncode == 0,
               READY_S, node.log_tail, 0.2)
    wait_until(lambda: musterctl("config", "get", "a", "--node", addresses[1]).stdout
               == "content", READY_S, node.log_tail, 0.2)
