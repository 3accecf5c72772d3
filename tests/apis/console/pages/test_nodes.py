"""The nodes of Consul's catalog."""

from playwright.sync_api import expect

from apis.console.cluster import CONSUL_TOKEN, Cluster
from apis.console.desk import HOSTILE, Desk
from apis.console.variants import daily_task, with_accounts


def register(cluster: Cluster, node: str, status: str) -> None:
    """With a service of the same name, whose check nobody runs."""
    cluster.consul.put("/v1/catalog/register", {
        "Node": node, "Address": "127.0.0.9", "NodeMeta": {"rack": HOSTILE},
        "Service": {"ID": "web-1", "Service": node, "Port": 8080, "Tags": ["v2", "a,b", HOSTILE]},
        "Check": {"CheckID": "disk", "Name": "Disk", "ServiceID": "web-1", "Status": status,
                  "Output": "disk /data is 97 % full"}})


@daily_task(language_with_accounts="en")
def test_find_a_failing_node_and_deregister_it(desk: Desk) -> None:
    cluster, stem = desk.cluster, desk.name("host")
    fine, failing = f"{stem}-a", f"{stem}-b"
    register(cluster, fine, "passing")
    register(cluster, failing, "critical")
    desk.open(f"nodes?search={stem}")
    expect(desk.row(stem).get_by_role("link")).to_have_text([failing, fine])
    expect(desk.row(failing)).to_contain_text(desk.t("{count} critical", count=1))
    expect(desk.row(fine)).to_contain_text(desk.t("None failing"))
    desk.inspect()
    desk.field("Only with failing checks").check()
    expect(desk.row(stem)).to_have_count(1)
    desk.row(failing).get_by_role("link").click()
    expect(desk.row("127.0.0.9:8080")).to_contain_text(desk.t("Critical"))
    expect(desk.main.locator("pre")).to_have_text(["disk /data is 97 % full", HOSTILE])
    desk.inspect()

    desk.row("127.0.0.9:8080").get_by_role("link").click()
    desk.main.get_by_role("link", name="127.0.0.9:8080").click()
    tags = desk.main.locator("section", has=desk.page.get_by_role("heading", name=desk.t("Tags")))
    expect(tags.locator(".badge")).to_have_text(["v2", "a,b", HOSTILE])
    expect(desk.main).not_to_contain_text("consul.tags")
    desk.inspect()
    desk.main.get_by_role("link", name=failing).last.click()
    desk.perform("Deregister node", "Deregister")
    expect(desk.row(fine)).to_be_visible()
    expect(desk.row(failing)).to_have_count(0)
    assert cluster.consul.get(f"/v1/catalog/node/{failing}") is None


@with_accounts
def test_nodes_need_a_token_and_permissions(desk: Desk) -> None:
    cluster, name = desk.cluster, desk.name("rack")
    register(cluster, name, "warning")
    cluster.add_user(name, {"consul/health": "rw"})
    with desk.other(name) as reader:
        reader.open("nodes")
        expect(reader.main).to_contain_text("No nodes are visible without a Consul token.")
        reader.field("Consul token").fill(CONSUL_TOKEN)
        reader.button("Use this token").click()
        expect(reader.row(name)).to_contain_text("1 warning")
        reader.settle()
        expect(reader.button("Deregister")).to_have_count(0)
        cluster.api("POST", "/nacos/v3/auth/permission",
                    {"role": name, "resource": "consul/catalog", "action": "w"})
        reader.perform("Deregister", "Deregister", row=name)
        expect(reader.row(name)).to_have_count(0)
