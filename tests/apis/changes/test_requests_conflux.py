"""Conflux's proposals under a policy, and the changes that have no proposal."""

import dataclasses
import json

import pytest

from apis.changes.reviewing import ROLE, Team, User, refused, require_approval, reviewed_node
from apis.changes.support import PORT_SCHEMA, Policy, fresh, rejected
from apis.conflux.outside import listening
from apis.conflux.shared import ok
from apis.conflux.test_webhooks import decision, send
from apis.conflux.webhooks import SECRET, guarded_config, hook, propose
from harness.support.assertions import becomes
from harness.support.http_client import Response

CONFIG = "shop/prod/app.yml"


@dataclasses.dataclass(frozen=True)
class Tenant:
    policy: Policy
    author: User

    def call(self, method: str, path: str = "", body: object = None) -> Response:
        return reviewed_node()[0].ask(method, f"/api/v1/configs/{self.policy.scope}/{CONFIG}{path}",
                                      body, token=self.author.token)

    def put(self, content: str) -> Response:
        path = f"/api/v1/tenants/{self.policy.scope}/apps/shop/envs/prod/configs/app.yml"
        return reviewed_node()[0].ask("PUT", path, {"content": content}, token=self.author.token)

    def served(self) -> str | None:
        response = reviewed_node()[0].ask(
            "GET", f"/api/v1/fetch/config/{self.policy.scope}/{CONFIG}", token=self.author.token)
        return None if response.status == 404 else response.ok().text


@pytest.fixture
def it(team: Team) -> Tenant:
    policy = team.policy(fresh(), "conflux")
    tenant = Tenant(policy, team.user(f"conflux/{policy.scope}/admin", ROLE))
    require_approval(policy)
    rejected(tenant.put("port: 1"), f"musterctl change create {CONFIG} --tenant {policy.scope}")
    team.complete(tenant.author.pending(policy, CONFIG, content="port: 1"))
    assert tenant.served() == "port: 1"
    assert tenant.author.request(policy, CONFIG, content="port: 1").json == {"state": "UNCHANGED"}
    return tenant


def test_approvers_see_the_hazards_of_a_proposal(team: Team, it: Tenant) -> None:
    change = it.author.pending(it.policy, CONFIG, content="port:\t2")
    (warning,) = team.first.show(change)["warnings"]
    assert "line 1 has a tab" in warning
    assert it.served() == "port: 1"


def test_publish_becomes_a_proposal_for_the_approvers(team: Team, it: Tenant) -> None:
    node, admin_role = reviewed_node()[0], f"conflux/{it.policy.scope}/admin"
    it.policy.set(approval={"role": admin_role, "count": 1})
    assert "choose their own approvers" in it.policy.report("notes")[0]
    require_approval(it.policy, 2)
    proposal = ok(it.call("POST", "/publish", {"content": "port: 2"}), 202)["proposal_id"]

    def approve(user: User) -> Response:
        return node.ask("POST", f"/api/v1/proposals/{proposal}/approve", {"approver": "ann"},
                        token=user.token)

    refused(approve(it.author), 403, "other than its proposer")
    refused(approve(team.user(admin_role)), 403, "with the role approvers")
    assert team.first.diff(proposal)["content (default)"] == ("port: 1", "port: 2")
    assert team.first.act("approve", proposal).status == 202
    assert it.served() == "port: 1"
    assert ok(approve(team.user(admin_role, ROLE)))["status"] == "APPROVED"
    becomes(it.served, "port: 2")
    assert it.author.act("revert", proposal).ok().json["state"] == "COMPLETED"
    assert it.served() == "port: 1"


def test_schema_and_deletion_need_approval(team: Team, it: Tenant) -> None:
    schema = json.dumps(PORT_SCHEMA)
    team.complete(it.author.pending(it.policy, CONFIG, action="SET_SCHEMA", content=schema))
    rejected(it.call("PATCH", body={"schema": None}), "--schema FILE")
    refused(it.author.request(it.policy, CONFIG, content="port: a"), 400, "/port")
    rejected(it.call("DELETE"), "--delete")
    proposal = it.author.pending(it.policy, CONFIG, content="port: 2")
    team.complete(it.author.pending(it.policy, CONFIG, action="DELETE"))
    assert (it.served(), team.first.show(proposal)["state"]) == (None, "CANCELED")


def test_a_deleted_tenant_leaves_no_change_behind(team: Team, it: Tenant) -> None:
    def delete() -> Response:
        return reviewed_node()[0].ask("DELETE", f"/api/v1/sa/tenants/{it.policy.scope}",
                                      token=team.admin.token)

    team.complete(it.author.pending(it.policy, CONFIG, action="DELETE"))
    creation = it.author.pending(it.policy, CONFIG, content="port: 2")
    refused(delete(), 409, "has open changes")
    team.first.act("reject", creation).ok()
    delete().ok()
    assert not team.admin.listed(api="conflux", scope=it.policy.scope, all="true")


def test_emergency_completes_a_proposal(team: Team, it: Tenant) -> None:
    older = it.author.pending(it.policy, CONFIG, content="port: 2")
    team.admin.request(it.policy, CONFIG, content="port: 3", emergency="fire").ok()
    assert (it.served(), team.first.show(older)["state"]) == ("port: 3", "STALE")


def test_no_signature_approves_under_a_policy(team: Team) -> None:
    node = reviewed_node()[0]
    config = guarded_config(node, team.admin.token)
    with listening(lambda _: (200, {})) as outside:
        hook(config, outside.url)
        earlier = propose(config)
        require_approval(team.policy(config.tenant, "conflux"))
        later = propose(config, "n = 3\n")
        refused(send(node, later, "approve", decision(later, "approve")), 403, "logged-in account")
        ok(send(node, earlier, "approve", decision(earlier, "approve")))
        becomes(lambda: team.admin.show(earlier)["state"], "FAILED")
        assert config.fetch().text == "n = 1\n"


def test_decision_secret_replaces_that_of_the_notices(team: Team) -> None:
    node = reviewed_node()[0]
    config = guarded_config(node, team.admin.token)
    with listening(lambda _: (200, {})) as outside:
        hook(config, outside.url, decision_secret="only for decisions")
        proposal = propose(config)
        yes = decision(proposal, "approve")
        assert send(node, proposal, "approve", yes, SECRET).status == 401
        ok(send(node, proposal, "approve", yes, "only for decisions"))
        config.await_content("n = 2\n")


def test_proposal_without_a_policy_is_a_change_too(team: Team) -> None:
    config = guarded_config(reviewed_node()[0], team.admin.token)
    change = propose(config).replace("prop", "0")
    assert team.admin.listed(api="conflux", scope=config.tenant) == [change]
    assert team.first.act("approve", change).status == 403
    assert team.user(f"conflux/{config.tenant}/viewer").act("approve", change).status == 403
    assert team.admin.act("approve", change).status == 403
    team.user(f"conflux/{config.tenant}/admin").act("approve", change).ok()
    assert config.fetch().text == "n = 2\n"
