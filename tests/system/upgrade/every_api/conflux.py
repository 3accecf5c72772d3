"""Conflux' tenants, roles, versions, release rules, secrets, proposals and webhooks."""

from system.upgrade.every_api.accounts import PASSWORD
from system.upgrade.exchanges import Client, Read

CONFIGS = "/mgt/configs"


def write(shared: Client, nacos: Client, tag: str) -> None:
    """The tenant is called `tag`-co."""
    api, tenant = shared.but(prefix="/api/v1"), f"{tag}-co"
    reviewer = tenants(api, tenant)
    versions(api, tenant)
    proposals(api, reviewer, tenant)
    mirror = {"tenant": tenant, "group": "shop.prod", "dataId": "db.toml"}
    for reader, text in ((nacos, "pool = 10"),
                         (nacos.with_headers({"Client-Labels": "canary=true"}), "pool = 20")):
        reader.wait_for(text, "/v1/cs/configs", **mirror)
        reader.read(text, "/v1/cs/configs", **mirror)


def create(api: Client, tenant: str, name: str, content: str, **more: object) -> str:
    """Returns the config's path."""
    made = api.write("POST", CONFIGS, {
        "namespace": {"tenant": tenant, "app": "shop", "env": "prod"}, "name": name,
        "content": content, **more})
    return f"{CONFIGS}/{made['id']}"


def tenants(api: Client, tenant: str) -> Client:
    """Returns a client for a user of the tenant who is allowed to approve proposals."""
    user, below = {"username": f"{tenant}-reviewer", "password": PASSWORD}, f"/tenants/{tenant}"
    api.write("POST", "/sa/tenants", {"name": tenant, "quotas": {
        "max_configs": 77, "max_api_requests_per_minute": 0}})
    api.write("POST", "/sa/tenants", {"name": f"{tenant}-suspended"})
    api.write("POST", f"/sa/tenants/{tenant}-suspended/suspend")
    api.write("POST", f"{below}/applications", {"name": "declared"})
    api.write("POST", f"{below}/users", {**user, "role": "developer"})
    api.write("POST", f"{below}/roles/qa/permissions",
              {"resource": f"{below}/apps/:app/envs/dev/*", "action": "publish"})
    moment = ("api_requests_this_minute",)
    api.read("77", f"{below}/status", ignore=moment)
    api.read("SUSPENDED", f"/sa/tenants/{tenant}-suspended", ignore=moment)
    api.read("declared", f"{below}/applications")
    api.read("developer", f"{below}/users")
    api.read("envs/dev", f"{below}/roles/qa/permissions")
    token = api.but(headers={}).write("POST", "/auth/login", user)["token"]
    return api.with_headers({"Authorization": f"Bearer {token}"})


def versions(api: Client, tenant: str) -> None:
    fetch = f"/fetch/config/{tenant}/shop/prod"
    config = create(api, tenant, "db.toml", "pool = 10\n",
                    schema={"properties": {"pool": {"type": "integer"}}},
                    retention_policy={"strategy": "OR", "rules": [{"type": "count", "keep": 9}]})
    api.write("POST", f"{config}/publish", {
        "content": "pool = 20\n", "make_default_after_mins": 1440,
        "strategy": {"type": "canary", "canary_labels": {"canary": "true"}}})
    # A repeated request must get the stored outcome instead of adding another version.
    once = api.with_headers({"X-Idempotency-Key": f"{tenant}-1"})
    draft = {"content": "pool = 30\n", "description": "not released"}
    once.write("POST", f"{config}/versions", draft)
    api.reads.append(Read(once.call("POST", f"{config}/versions", draft), "3", status=201))
    api.read("integer", config)
    api.read("not released", f"{config}/versions")
    api.read("pool = 30", f"{config}/versions/3")
    api.read("canary", f"{config}/releases")
    api.read("pool = 10", f"{fetch}/db.toml")
    api.read("pool = 20", f"{fetch}/db.toml", canary="true")

    secret = create(api, tenant, "secret.txt", "sealed text", encryption={"enabled": True})
    api.read("sealed text", f"{fetch}/secret.txt")
    api.read("file:test", f"{secret}/versions")
    api.write("DELETE", create(api, tenant, "gone.txt", "deleted"))
    api.read("", f"{fetch}/gone.txt", status=404)
    api.read("secret.txt", CONFIGS, tenant=tenant)


def proposals(api: Client, reviewer: Client, tenant: str) -> None:
    # Nothing listens at the target, so the calls stay queued.
    api.write("POST", "/_config/webhooks", {
        "tenant": tenant, "name": "desk", "target_url": "http://127.0.0.1:9/hook",
        "secret_token": "test secret of a webhook", "event_types": ["PROPOSAL_CREATED"],
        "retry_policy": {"max_attempts": 12, "initial_delay_ms": 3_600_000}})
    config = create(api, tenant, "guarded.txt", "first", approval_settings={"required": True})

    def propose(content: str) -> str:
        made = api.write("POST", f"{config}/publish", {"content": content})
        return f"/proposals/{made['proposal_id']}"
    approved = propose("approved")
    reviewer.write("POST", f"{approved}/approve", {"comment": "looks good"})
    api.wait_for("EXECUTED", approved)
    reviewer.write("POST", f"{propose('rejected')}/reject", {"comment": "not now"})
    propose("pending")
    api.read("127.0.0.1:9", "/_config/webhooks")
    api.read("PENDING", "/proposals", tenant=tenant)
    api.read("looks good", approved)
    reviewer.read("approved", f"/fetch/config/{tenant}/shop/prod/guarded.txt")
