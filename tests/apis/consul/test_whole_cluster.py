"""Tests that would disturb the concurrent ones, and so run after them."""

import concurrent.futures
import contextlib
import functools
import multiprocessing

from apis.consul.consul_cluster import ConsulCluster
from apis.consul.data_set import CONFIGS, Ends
from harness.support.assertions import same
from harness.support.consul_waiting import Crowd, after

AT_EACH_NODE = 6667


@functools.cache
def _crowd() -> Crowd:
    return Crowd()


def _do(method: str, *arguments: object) -> None:
    getattr(_crowd(), method)(*arguments)


def test_deleting_all_keys_spares_configs(ends: Ends) -> None:
    same(ends.nacos("publish", dataId="spared", content="here"), True)
    same(ends.consul("cas", name="doomed", value="x"), True)
    ends.consul("delete-tree", name="")
    ends.cluster.everywhere(lambda api: api.call("GET", "/v1/kv/?recurse").status, 404)
    ends.cluster.everywhere(lambda api: api.ok("GET", f"/v1/kv/{CONFIGS}/spared?raw").text, "here")
    same(ends.nacos("get", dataId="spared"), "here")


def test_one_change_answers_20000_queries(cluster: ConsulCluster) -> None:
    target = "/v1/kv/crowd?raw"
    cluster.apis[0].put("/v1/kv/crowd", "old")
    cluster.everywhere(lambda api: api.ok("GET", target).text, "old")
    waiting = after(target, cluster.apis[0].ok("GET", target).index)
    with contextlib.ExitStack() as stack:
        # One process may not have that many files.
        workers = [stack.enter_context(concurrent.futures.ProcessPoolExecutor(
            1, multiprocessing.get_context("spawn"))) for _ in cluster.apis]
        for worker, api in zip(workers, cluster.apis, strict=True):
            worker.submit(_do, "gather", api.port, waiting, AT_EACH_NODE).result()
        cluster.apis[1].put("/v1/kv/crowded", "other")
        cluster.everywhere(lambda api: api.ok("GET", "/v1/kv/crowded?raw").text, "other")
        for worker in workers:
            worker.submit(_do, "still_waits").result()
        cluster.apis[2].put("/v1/kv/crowd", "new")
        for worker in workers:
            worker.submit(_do, "answered", b"new").result()
