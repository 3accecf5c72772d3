"""GraphQL, beside graphql-core's reading of the schema and of each query."""

import functools
import json
import urllib.parse
from typing import Any

import graphql

from apis.conflux.shared import Config, create, fresh, guarded, ok, single, user_of
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.http_client import Response
from harness.support.server import wait_until

PATH = "/api/v1/graphql"


@functools.cache
def schema() -> Any:
    return graphql.build_schema(single().ask("GET", f"{PATH}/schema").text)


def is_valid(query: str) -> bool:
    try:
        return not graphql.validate(schema(), graphql.parse(query))
    except graphql.GraphQLError:
        return False


def post(query: str, **variables: Any) -> Response:
    return single().ask("POST", PATH, {"query": query, "variables": variables})


def data(query: str, **variables: Any) -> Any:
    assert is_valid(query), query
    answer = ok(post(query, **variables))
    assert list(answer) == ["data"], answer
    return answer["data"]


def everything(kind: Any) -> str:
    """Selects all fields, at any depth."""
    fields = getattr(graphql.get_named_type(kind), "fields", {})
    inner = " ".join(name + everything(field.type) for name, field in fields.items())
    return f" {{ {inner} }}" if inner else ""


def test_introspection_matches_the_schema_text() -> None:
    reported = graphql.build_client_schema(data(graphql.get_introspection_query(
        specified_by_url=True, directive_is_repeatable=True, schema_description=True,
        input_value_deprecation=True)))
    assert not graphql.validate_schema(reported) and not graphql.validate_schema(schema())
    assert graphql.print_schema(reported) == graphql.print_schema(schema())
    some = data('{ __typename a: __type(name: "Rule") { kind } b: __type(name: "X") { kind } }')
    assert some == {"__typename": "Query", "a": {"kind": "OBJECT"}, "b": None}


def test_every_field_of_the_schema_is_served() -> None:
    tenant = fresh()
    key = f'key: "{tenant}/shop/prod/app.toml"'
    roots = {**schema().query_type.fields, **schema().mutation_type.fields}
    unused = set(roots)

    def ask(name: str, arguments: str) -> Any:
        unused.discard(name)
        verb = "query" if name in schema().query_type.fields else "mutation"
        return data(f"{verb} {{ {name}({arguments}){everything(roots[name].type)} }}")[name]

    made = ask("createConfig", f'{key}, content: "n = 1", schema: "{{}}", '
               "retentionPolicy: {strategy: OR, rules: {type: COUNT, keep: 9}}")
    assert made["retentionPolicy"] == {"strategy": "OR", "rules": [{"type": "COUNT", "keep": 9}]}
    assert ask("config", f'id: "{made["id"]}"') == made and made["schema"] == "{}"
    assert ask("configs", f'tenant: "{tenant}", limit: 5')["configs"] == [made]
    assert ask("createVersion", f'{key}, content: "n = 0", validateOnly: true')["valid"]
    assert ask("createVersion", f'{key}, content: "biA9IDI=", contentEncoding: "base64", '
               "encryption: {enabled: true}")["versionId"] == 2
    assert ask("version", f"{key}, versionId: 2")["content"] == "n = 2"
    page = ask("versions", f"{key}, limit: 1")
    rest = ask("versions", f'{key}, cursor: "{page["pagination"]["nextCursor"]}"')
    assert [one["id"] for one in page["versions"] + rest["versions"]] == [2, 1]
    ask("publish", f'{key}, content: "n = 3", makeDefaultAfterMins: 600, '
        'strategy: {type: CANARY, canaryLabels: {ring: "1"}}')
    assert ask("config", key)["nextDefault"]["versionId"] == 3
    assert ask("fetch", f"{key}, labels: {{ring: 1}}")["content"] == "n = 3"
    assert ask("resolve", key)["versionId"] == 1
    assert len(ask("rollback", f"{key}, versionId: 2")["releases"]) == 2
    assert len(ask("rollback", f"{key}, versionId: 2, mode: EMERGENCY")["releases"]) == 1
    revision = ask("releases", key)["revision"]
    ask("setReleases", f"{key}, releases: [{{versionId: 3}}], ifRevision: {revision}")
    changed = ask("updateConfig", f"{key}, schema: null, approvalSettings: {{required: true}}")
    assert not changed["schema"] and changed["retentionPolicy"], changed
    for verb, status in (("reject", "REJECTED"), ("cancel", "CANCELED"), ("approve", "APPROVED")):
        proposal = f'id: "{ask("rollback", f"{key}, versionId: 1")["proposalId"]}"'
        assert ask("fetch", key)["versionId"] == 3
        assert ask(verb, proposal)["status"] == status
    wait_until(lambda: ask("proposal", proposal)["status"] == "EXECUTED", MAX_WAIT_S, "it is done")
    assert ask("proposals", f'tenant: "{tenant}", status: REJECTED')["count"] == 1
    ask("updateConfig", f"{key}, approvalSettings: null")
    assert ask("deleteConfig", key)["success"]
    assert not unused, unused


def test_queries_have_variables_aliases_fragments_and_directives(config: Config) -> None:
    query = """
        query other { __typename }
        query mine($key: String!, $more: Boolean = false) {
          one: config(key: $key) { name ...parts id @include(if: $more) namespace { app } }
          two: config(key: $key) @skip(if: true) { id }
        }
        fragment parts on Config { ... on Config { __typename namespace { e: env } } }"""
    assert is_valid(query)
    asked = {"query": query, "operationName": "mine", "variables": {"key": config.path}}
    wanted = {"data": {"one": {"name": "app.toml", "__typename": "Config",
                               "namespace": {"e": "prod", "app": "shop"}}}}
    assert json.dumps(ok(config.node.ask("POST", PATH, asked))) == json.dumps(wanted)
    in_url = urllib.parse.urlencode({**asked, "variables": json.dumps(asked["variables"])})
    assert ok(config.node.ask("GET", f"{PATH}?{in_url}")) == wanted


def test_invalid_queries_change_nothing(config: Config) -> None:
    change = f"deleteConfig(id: {config.id}) {{ success }}"
    for head, more, tail in (
            ("", "nothing", ""), ("", "b: cancel(id: 1)", ""), ("", "cancel { id }", ""),
            ("", "cancel(id: 1) { id { x } }", ""), ("", "cancel(id: 1, id: 1) { id }", ""),
            ("", "cancel(id: 1.5) { id }", ""), ("", "cancel(id: 1, x: 1) { id }", ""),
            ("", "cancel(id: null) { id }", ""), ("", "cancel(id: $v) { id }", ""),
            ("", 'rollback(versionId: 1, mode: "EMERGENCY") { message }', ""),
            ("", "publish(strategy: {type: STABLE, x: 1}) { message }", ""),
            ("", "deleteConfig(id: 0) { success }", ""), ("", "cancel(id: 1) { id: name id }", ""),
            ("", "nothing @skip(if: true)", ""), ("", "__typename @x", ""),
            ("", "__typename @skip", ""), ("", "__schema { description }", ""),
            ("", "...f", ""), ("", "...f", "fragment f on Mutation { ...f }"),
            ("", "...f", "fragment f on Config { id }"), ("", "", "fragment f on Config { id }"),
            ("", "", "{ __typename }"), ("m", "", "query m { __typename }"), ("", "", "}"),
            ("($v: ID)", "cancel(id: $v) { id }", ""), ("($v: ID)", "", ""),
            ("($v: Config)", "cancel(id: $v) { id }", ""), ("@skip(if: true)", "", ""),
            ("($v: [ID!] = 1)", "cancel(id: $v) { id }", "")):
        query = f"mutation {head} {{ {change} {more} }} {tail}"
        answer = post(query)
        assert not is_valid(query), query
        assert answer.status == 400 and list(answer.json) == ["errors"], (query, answer)
    query = f"mutation {{ {change} }}"
    assert config.node.ask("GET", f"{PATH}?query={urllib.parse.quote(query)}").status == 405
    assert config.node.ask("POST", PATH, json.dumps({"query": query}).encode(),
                           headers={"Content-Type": "text/plain"}).status == 415
    bodies: list[Any] = [[], {}, {"query": 1}, {"query": query, "variables": [1]}]
    for body in bodies:
        assert ok(config.node.ask("POST", PATH, body), 400)["errors"][0]["message"]
    assert config.fetch().text == "n = 1\n"


def test_mutations_run_in_order_and_fail_alone(config: Config) -> None:
    query = "mutation {\n" + "".join(
        f'  {name}: publish(id: {config.id}, content: "n = {value}") {{ versionId }}\n'
        for name, value in (("a", 2), ("b", "= 3"), ("c", 4))) + "}"
    headers = {"Content-Type": "application/graphql", "X-Idempotency-Key": fresh()}
    for _ in range(2):
        answer = ok(config.node.ask("POST", PATH, query.encode(), headers=headers))
        assert answer["data"] == {"a": {"versionId": 2}, "b": None, "c": {"versionId": 3}}, answer
    (error,) = answer["errors"]
    assert (error["path"], error["locations"], error["extensions"]) == (
        ["b"], [{"line": 3, "column": 3}], {"code": "INVALID_ARGUMENT"}), error


def test_graphql_checks_permissions() -> None:
    node, root = guarded()
    config, other = create(node, token=root), create(node, token=root)
    viewer = user_of(node, root, config.tenant, "viewer")
    for method, path in (("GET", f"{PATH}/schema"), ("GET", f"{PATH}?query=%7B__typename%7D"),
                         ("POST", PATH)):
        body = {"query": "{ __typename }"} if method == "POST" else None
        assert ok(node.ask(method, path, body), 401)["errors"]
        assert node.ask(method, path, body, token=viewer).status == 200

    def codes(query: str) -> dict[str, str]:
        answer = ok(node.ask("POST", PATH, {"query": query}, token=viewer))
        return {one["path"][0]: one["extensions"]["code"] for one in answer["errors"]}

    assert codes(f'{{ a: fetch(key: "{config.path}") {{ content }} c: config(id: {other.id}) '
                 f'{{ id }} b: fetch(key: "{other.path}") {{ content }} }}') == {
                     "b": "NOT_FOUND", "c": "PERMISSION_DENIED"}
    assert codes(f'mutation {{ a: publish(id: {config.id}, content: "n = 2") {{ message }} '
                 f"b: deleteConfig(id: {config.id}) {{ success }} }}") == {
                     "a": "PERMISSION_DENIED", "b": "PERMISSION_DENIED"}
    assert config.fetch().text == "n = 1\n"
