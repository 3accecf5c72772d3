"""Services and their instances, through both APIs."""

import contextlib
import json
import re
import socket
from typing import Any

from playwright.sync_api import expect

from apis.console.cluster import CONSUL_TOKEN, MAX_WAIT_S, Cluster
from apis.console.desk import HOSTILE, Desk
from apis.console.pages.services import (
    ADMIN,
    CONSOLE,
    HERE,
    await_instance,
    make_service,
    named,
    place,
    probed,
    register,
)
from apis.console.variants import daily_task, with_accounts, without_accounts
from harness.support.consul_target import Target
from harness.support.server import wait_until


def register_in_consul(cluster: Cluster, name: str, port: int, output: str,
                       service_id: str = "") -> None:
    """With a critical check that nobody runs."""
    service_id = service_id or f"{name}-{port}"
    cluster.consul.put("/v1/catalog/register", {
        "Node": "rack-1", "Address": HERE,
        "Service": {"ID": service_id, "Service": name, "Port": port},
        "Check": {"CheckID": f"disk-{name}-{port}", "Name": "Disk", "ServiceID": service_id,
                  "Status": "critical", "Output": output}})


def open_instance(desk: Desk, name: str, port: int) -> None:
    desk.open(f"services/instance?name={name}&cluster=DEFAULT&address={HERE}:{port}")


@daily_task(language_with_accounts="en")
def test_find_an_unhealthy_instance_and_read_why(desk: Desk) -> None:
    cluster, name = desk.cluster, desk.name("orders")
    make_service(cluster, name, {"type": "TCP"})
    make_service(cluster, f"{name}-fine")
    register(cluster, f"{name}-fine", 8080)
    register_in_consul(cluster, name, 8081, "disk /data is 97 % full")
    with socket.socket() as closed:
        closed.bind((HERE, 0))
        port = closed.getsockname()[1]
        with probed(cluster, name, port):
            desk.open(f"services?search={name}")
            expect(desk.row(name)).to_have_count(2)
            desk.field("Health").select_option("unhealthy")
            expect(desk.page).to_have_url(re.compile("health=unhealthy"))
            desk.page.reload()
            expect(desk.row(name)).to_have_count(1)
            expect(desk.row(name)).to_contain_text(desk.t("{healthy} of {all}", healthy=0, all=2))
            expect(desk.row(name)).to_contain_text("NacosConsul")
            named(desk, name).click()
            expect(desk.row(f"{HERE}:{port}")).to_contain_text(desk.t("Unhealthy"))
            expect(desk.row(f"{HERE}:{port}")).to_contain_text("Nacos")
            expect(desk.row(f"{HERE}:8081")).to_contain_text("Consul")
            desk.inspect()
            named(desk, f"{HERE}:{port}").click()
            expect(desk.main).to_contain_text(
                desk.t("The connection was refused: nothing is listening on that port."))
            expect(desk.main).to_contain_text(desk.t("Listed without traffic"))
            expect(desk.main).to_contain_text(desk.t("Its health check has failed."))
    named(desk, name).click()
    named(desk, f"{HERE}:8081").click()
    expect(desk.main).to_contain_text("disk /data is 97 % full")
    desk.inspect()
    expect(desk.button("Remove instance")).to_have_count(0)


@daily_task(language_with_accounts="zh")
def test_take_an_instance_offline_and_change_it(desk: Desk) -> None:
    cluster, name = desk.cluster, desk.name("stock")
    make_service(cluster, name)
    register(cluster, name, 8080, {"zone": "a"})
    register(cluster, name, 8081)
    desk.open(f"services/service?name={name}")
    named(desk, f"{HERE}:8080").click()
    expect(desk.main.get_by_role("heading", level=1)).to_have_text(f"{HERE}:8080")
    desk.button("Take offline").click()
    expect(desk.dialog.locator(".place")).to_contain_text(f"public › DEFAULT_GROUP › {name}")
    kept = desk.field("Keep it offline after it deregisters", desk.dialog)
    expect(kept.locator(":checked")).to_have_text(desk.t("{count} seconds", count=60))
    week = desk.t("{count} days", count=7)
    kept.select_option(label=week)
    desk.confirm("Take offline")
    expect(desk.button("Bring online")).to_be_visible()
    expect(desk.main).to_contain_text(
        desk.t("An operator's changes lapse once it has been away for {time}.", time=week))
    desk.button("Edit").click()
    desk.enter({"Weight": "2.5", "Metadata": " zone = b \r\n\r\nurl=/x?a=1&b= 2\n"})
    desk.inspect()
    desk.confirm("Save")
    expect(desk.main).to_contain_text("/x?a=1&b= 2")
    await_instance(cluster, name, 8080, enabled=False, weight=2.5,
                   metadata={"zone": "b", "url": "/x?a=1&b= 2"})
    named(desk, name).click()
    expect(desk.main).to_contain_text(desk.t("{healthy} of {all}", healthy=1, all=2))
    expect(desk.main).to_contain_text(desk.t("{count} offline", count=1))


@without_accounts
def test_hostile_texts_stay_texts(desk: Desk) -> None:
    cluster, name = desk.cluster, desk.name("<img/src=x>'\"&#%?" + "W" * 150)
    odd = {HOSTILE: HOSTILE, "a=b": "two\r\nlines", " ": " x ", "{": '"quoted"', "__proto__": ""}
    make_service(cluster, name, metadata=json.dumps(odd))
    register(cluster, name, 8080, odd)
    register_in_consul(cluster, name, 8081, HOSTILE, service_id=f"/{HOSTILE}\\")
    register_in_consul(cluster, name, 8082, "of another instance")
    await_instance(cluster, name, 8082)
    desk.open("services?search=img/src")
    named(desk, name).click()
    expect(desk.main).to_contain_text(HOSTILE)
    desk.inspect()
    named(desk, f"{HERE}:8081").click()
    expect(desk.main.locator("pre").first).to_have_text(HOSTILE)
    desk.inspect()
    named(desk, name).click()
    desk.button("Edit", desk.row(":8080")).click()
    typed = desk.dialog.locator("text-editor").evaluate("(editor) => editor.value.trimEnd()")
    for wrong, why in (("only=this", "not remove it"), (f"{typed}\nno sign", "Line 6"),
                       (f"{typed}\n__proto__=1", "twice"), ('{"a":', "JSON")):
        desk.enter({"Metadata": wrong})
        desk.expect_refusal("Save", why)
    desk.enter({"Metadata": f'{typed}\nnote="a\\nb"'})
    desk.confirm("Save")
    await_instance(cluster, name, 8080, metadata={**odd, "note": "a\nb"})


@without_accounts
def test_a_service_is_created_changed_and_deleted(desk: Desk) -> None:
    cluster, name = desk.cluster, desk.name("billing")
    key = {"serviceName": name, "groupName": "SHOP"}
    desk.open("services")
    desk.perform("New service", "Create",
                 {"Name": name, "Group": "SHOP", "Metadata": '{"team": "a"}'})
    expect(desk.main.locator("pre")).to_have_text("a")
    selector = {"type": "label", "expression": "CONSUMER.label.a = PROVIDER.label.a"}
    cluster.api("PUT", f"{ADMIN}/service",
                {**key, "selector": json.dumps(selector), "metadata": "team=b"}, node=0)
    expect(desk.main.locator("pre")).to_have_text("b")
    desk.perform("Edit service", "Save", {"Protect threshold": "0.25"})
    expect(desk.main).to_contain_text("0.25")
    stored = cluster.api("GET", f"{CONSOLE}/service", {**key, "overview": "true"}, node=0)
    assert (stored["selector"], stored["metadata"], stored["ephemeral"]) == (
        selector, {"team": "b"}, True), stored

    # From another node, and with metadata that claim the other API.
    cluster.api("POST", f"{ADMIN}/instance", {**key, "ip": HERE, "port": 8080, "ephemeral": "true",
                                              "metadata": "external-source=consul"})
    expect(desk.row(":8080")).to_contain_text("NacosHeartbeats")
    expect(desk.button("Delete service")).to_have_count(0)
    named(desk, f"{HERE}:8080").click()
    desk.perform("Remove instance", "Remove")
    desk.perform("Delete service", "Delete")
    expect(desk.main.get_by_role("heading", level=1)).to_have_text("Services")
    assert cluster.ask("GET", f"{CONSOLE}/service", key, node=0)[0] == 404


@without_accounts
def test_subscribers_of_other_nodes_are_shown(desk: Desk) -> None:
    name = desk.name("mail")
    make_service(desk.cluster, name)
    desk.open(f"services/service?name={name}")
    desk.link("Subscribers").click()
    expect(desk.main).to_contain_text("No subscribers")
    with socket.socket(type=socket.SOCK_DGRAM) as pushes:
        pushes.bind((HERE, 0))
        port = pushes.getsockname()[1]
        desk.cluster.api("GET", "/nacos/v1/ns/instance/list",
                         {"serviceName": name, "udpPort": port, "clientIP": HERE},
                         {"User-Agent": "Nacos-Java-Client:v1.4.1"})
        expect(desk.row(f"{HERE}:{port}")).to_be_visible()


@without_accounts
def test_each_node_shows_the_last_probe(desk: Desk) -> None:
    cluster, name = desk.cluster, desk.name("search")
    make_service(cluster, name, {"type": "HTTP", "path": "/", "headers": "X-Key:hush-hush"})

    def reports(node: int, **wanted: object) -> bool:
        status, text = cluster.ask("GET", f"{ADMIN}/instance/probe", place(name, port), node=node)
        assert "hush" not in text, text
        last = json.loads(text)["data"]["last"] if status == 200 else None
        return last is not None and all(last[member] == wanted[member] for member in wanted)

    with Target() as target, contextlib.ExitStack() as stack:
        target.status = 503
        port = target.server_port
        stack.enter_context(probed(cluster, name, port))
        wait_until(lambda: all(reports(node, passed=False, cause="status", number=503, port=port)
                               for node in range(3)), MAX_WAIT_S, "all tell of the status")
        open_instance(desk, name, port)
        expect(desk.main).to_contain_text("unexpected status 503")
        target.status = 200
        expect(desk.main.get_by_text("Passing", exact=True)).to_be_visible()
        assert reports(0, passed=True, cause="")
    assert cluster.ask("GET", f"{ADMIN}/instance/probe", place(name, port))[0] == 404


@without_accounts
def test_maintenance_is_left_to_consul(desk: Desk) -> None:
    name = desk.name("cache")
    desk.cluster.consul.put("/v1/agent/service/register",
                            {"Name": name, "Address": HERE, "Port": 8080})
    open_instance(desk, name, 8080)
    expect(desk.button("Take offline")).to_be_visible()
    desk.cluster.consul.put(f"/v1/agent/service/maintenance/{name}?enable=true&reason=new+disks")
    expect(desk.main).to_contain_text("new disks")
    expect(desk.main.get_by_text("Maintenance", exact=True)).to_be_visible()
    expect(desk.main.get_by_role("button")).to_have_text(["Edit"])
    desk.main.get_by_role("link", name=name).click()
    badge = desk.row(HERE).get_by_text("Maintenance", exact=True)
    assert badge.evaluate("badge => badge.scrollWidth <= badge.clientWidth"), "it is squeezed"


@without_accounts
def test_lists_are_filtered_and_keep_their_form(desk: Desk) -> None:
    cluster, name = desk.cluster, desk.name("cart")
    make_service(cluster, name)
    for port in (80, 8080, 9090):
        register(cluster, name, port)
    cluster.api("PUT", f"{ADMIN}/health/instance", {**place(name, 9090), "healthy": "false"})

    def items(path: str, **query: object) -> Any:
        return cluster.api("GET", f"{CONSOLE}/{path}/list", query)["pageItems"]

    for query, ports in (({"search": ":80"}, [80, 8080]), ({"address": f"{HERE}:80"}, [80]),
                         ({"unhealthyOnly": "true"}, [9090])):
        assert [one["port"] for one in items("instance", serviceName=name, **query)] == ports
    assert "door" not in items("instance", serviceName=name)[0]
    assert "doors" not in items("service", serviceNameParam=name)[0]
    assert items("service", serviceNameParam=name, overview="true")[0]["doors"] == ["nacos"]
    assert not items("service", serviceNameParam=name, groupNameParam="OTHER")


@without_accounts
def test_the_list_keeps_its_namespace_and_sorts(desk: Desk) -> None:
    cluster, space = desk.cluster, desk.name("staging")
    for group, name in (("A", "zebra"), ("B", "ant")):
        cluster.api("POST", f"{ADMIN}/service",
                    {"namespaceId": space, "groupName": group, "serviceName": name})
    desk.open(f"configs?namespace={space}")
    desk.link("Services", desk.page.get_by_label("Main navigation")).click()
    names = desk.main.locator("td:first-child")
    expect(names).to_have_text(["zebra", "ant"])
    desk.button("Name").click()
    expect(names).to_have_text(["ant", "zebra"])
    desk.button("Delete", desk.row("zebra")).click()
    expect(desk.dialog.locator(".place")).to_contain_text(space)
    desk.confirm("Delete")
    expect(names).to_have_text(["ant"])


@with_accounts
def test_the_command_lines_do_the_same(desk: Desk) -> None:
    cluster, name = desk.cluster, desk.name("pay")
    make_service(cluster, name)
    register(cluster, name, 8080)
    open_instance(desk, name, 8080)
    desk.button("Edit").click()
    for weight, tool in enumerate(("curl", "musterctl"), 2):
        desk.enter({"Weight": str(weight), "Metadata": f"by={tool} {HOSTILE}"})
        desk.run(desk.line(tool))
        await_instance(cluster, name, 8080, weight=weight, metadata={"by": f"{tool} {HOSTILE}"})
    assert desk.line("musterctl").startswith("musterctl instance set")
    with desk.asked_to_discard():
        desk.button("Cancel", desk.dialog).click()
    for label, tool in (("Take offline", "musterctl"), ("Bring online", "curl")):
        desk.button(label).click()
        if label == "Take offline":
            desk.field("Keep it offline after it deregisters", desk.dialog).select_option(index=1)
        desk.run(desk.line(tool))
        await_instance(cluster, name, 8080, enabled=label == "Bring online", weight=3)
        desk.button("Cancel", desk.dialog).click()
    desk.button("Remove instance").click()
    desk.run(desk.line("musterctl"))
    expect(desk.main).to_contain_text("This instance does not exist.")


@with_accounts
def test_a_reader_is_offered_nothing_else(desk: Desk) -> None:
    cluster, name, reader = desk.cluster, desk.name("ledger"), desk.name("reader")
    for each in (name, f"{name}-secret"):
        make_service(cluster, each)
        register(cluster, each, 8080)
    register_in_consul(cluster, name, 8081, "for those with the right")
    cluster.add_user(reader, {f"public:DEFAULT_GROUP:naming/{name}": "r"})
    with desk.other(reader, CONSUL_TOKEN) as other:
        def offers_nothing() -> None:
            other.settle()
            buttons = other.main.locator("button:visible:not(th *)")
            expect(buttons.filter(has_not_text="Clear token")).to_have_count(0)

        other.open("services")
        expect(other.row(name)).to_have_count(1)
        offers_nothing()
        named(other, name).click()
        expect(other.row(HERE)).to_have_count(2)
        offers_nothing()
        named(other, f"{HERE}:8080").click()
        expect(other.main).to_contain_text("Its health is set manually")
        offers_nothing()
        open_instance(other, name, 8081)
        expect(other.main).to_contain_text("your account needs read permission on consul/health")
        as_reader = {"Authorization": f"Bearer {other.token}"}
    for method, path, service, status in (("GET", "probe", name, 200),
                                          ("GET", "probe", f"{name}-secret", 403),
                                          ("PUT", "partial", name, 403)):
        for below in (ADMIN, CONSOLE):
            said = cluster.ask(method, f"{below}/instance/{path}", place(service, 8080),
                               as_reader, node=0)
            assert said[0] == status, f"{below} {path} of {service}: {said}"
    with desk.other("nacos") as tokenless:
        open_instance(tokenless, name, 8081)
        expect(tokenless.main).to_contain_text("enter a Consul token")
