"""What Apollo's clients read. The later tests change the values that the earlier ones expect."""

import contextlib

import pytest

from apis.apollo.shared import USER, path_of
from clients.apollo.programs import Programs
from clients.apollo.readers import FILES, LABEL, OWN, Readers, await_change
from clients.support.adapter import SdkError


def test_values_come_from_the_server(readers: Readers) -> None:
    assert readers.java.call("source", namespace="application") == "REMOTE"


def test_properties_arrive_as_written(readers: Readers) -> None:
    readers.await_values(readers.dev, "application", OWN)
    assert list(readers.java.call("values", namespace="application")) == list(OWN)
    assert readers.java.call("values", namespace="APPLICATION.properties") == OWN
    readers.await_fields(colour="blue", region="north of DEV", size=4)


def test_own_values_override_public_ones(readers: Readers) -> None:
    readers.await_values(readers.dev, "common", {"region": "north of DEV", "currency": "CHF"})


def test_files_arrive_as_written(readers: Readers) -> None:
    assert {name: readers.java.call("file", namespace=name) for name in FILES} == FILES
    readers.await_values([*readers.dev, readers.java_pro], "pool.yaml", {"pool.size": "4"})
    readers.await_values([readers.node], "pool.yaml", {"content": "pool:\n  size: 4\n"})


def test_the_meta_address_names_the_environment(readers: Readers) -> None:
    readers.await_values(readers.pro, "application", OWN | {"colour": "black"})
    readers.await_values(readers.pro, "common", {"region": "north of PRO", "currency": "EUR"})


def test_a_wrong_secret_reads_nothing(readers: Readers, programs: Programs) -> None:
    with (contextlib.closing(programs.go("guess", readers.nodes[0].url)) as go,
          pytest.raises(SdkError, match="no config was read")):
        go.call("start", app=readers.app, namespaces=["application"], secret="a guess")


@pytest.fixture(scope="module")
def new_releases(readers: Readers) -> None:
    for env in ("DEV", "PRO"):
        own = path_of(readers.app, env=env)
        readers.portal.do("DELETE", f"{own}/items/dropped?operator={USER}")
        readers.portal.release(own, {"colour": f"red {env}", "added": "new"})
        readers.portal.release(path_of(readers.owner, "common", env=env),
                               {"region": f"south {env}"})
    readers.portal.release(path_of(readers.app, "pool.yaml"), {"content": "pool:\n  size: 9\n"})
    readers.portal.release(path_of(readers.app, "menu.json"), {"content": "[]"})


def test_listeners_and_fields_follow_releases(readers: Readers, new_releases: None) -> None:
    for env, clients in (("DEV", readers.dev), ("PRO", readers.pro)):
        for client in clients:
            await_change(client, "application:colour", f"red {env}")
            await_change(client, "application:added", "new")
            await_change(client, "application:dropped", "<deleted>")
            await_change(client, "common:region", f"south {env}")
            assert client.events("application:colour") == [f"red {env}"], client.sdk
    for client in readers.dev:
        await_change(client, "pool.yaml:pool.size", "9")
    await_change(readers.java, "menu.json", "[]")
    readers.await_fields(colour="red DEV", region="south DEV", size=9)


@pytest.fixture(scope="module")
def branch(readers: Readers, new_releases: None) -> str:
    """The path of a gray release for the label."""
    own = path_of(readers.app)
    name = readers.portal.do("POST", f"{own}/branches?operator={USER}")["clusterName"]
    path = f"{own}/branches/{name}"
    readers.portal.put(path_of(readers.app, cluster_name=name), {"colour": "gray"})
    readers.portal.do("PUT", f"{path}/rules?operator={USER}", {"ruleItems": [
        {"clientAppId": readers.app, "clientIpList": [], "clientLabelList": [LABEL]}]})
    readers.portal.release(path)
    # Whoever has this later release of the parent would have had the gray one.
    readers.portal.release(own, {"added": "later"})
    return path


def test_gray_reaches_the_label_only(readers: Readers, branch: str) -> None:
    for client in readers.dev:
        await_change(client, "application:added", "later")
    colours = [each.call("values", namespace="application")["colour"] for each in readers.dev]
    assert colours == ["gray", "red DEV", "gray"], colours


def test_merge_and_rollback_reach_all(readers: Readers, branch: str) -> None:
    merged = readers.portal.do("POST", f"{branch}/merge?deleteBranch=true",
                               {"releaseTitle": "for all", "releasedBy": USER})
    readers.await_fields(colour="gray", region="south DEV", size=9)
    readers.portal.do("PUT", f"/envs/DEV/releases/{merged['id']}/rollback?operator={USER}")
    wanted = OWN | {"colour": "red DEV", "added": "later"}
    del wanted["dropped"]
    readers.await_values(readers.dev, "application", wanted)
    readers.await_fields(colour="red DEV", region="south DEV", size=9)
