"""Consul's catalog, checks, keys, sessions, prepared queries, config entries and ACLs."""

import base64

from system.upgrade.exchanges import Client

# Key 1 of the Ed25519 test vectors in RFC 8032.
PUBLIC_KEY = ("-----BEGIN PUBLIC KEY-----\n"
              "MCowBQYDK2VwAyEA11qYAYKxCrfVS/7TyWQHOg7hcvPapiMlrwIaaPcHURo=\n"
              "-----END PUBLIC KEY-----\n")


def write(api: Client, tag: str) -> None:
    for part in (catalog, keys, sessions_and_queries, config_entries, acls):
        part(api, tag)


def encoded(value: bytes) -> str:
    return base64.b64encode(value).decode()


def catalog(api: Client, tag: str) -> None:
    node_id = f"{tag.encode().hex():0<8.8}-0000-4000-8000-000000000000"
    api.write("PUT", "/catalog/register", {
        "ID": node_id, "Node": tag, "Address": "127.0.0.2", "NodeMeta": {"rack": "r1"},
        "Service": {"ID": "db-1", "Service": f"{tag}-db", "Port": 5432, "Tags": ["primary"],
                    "Meta": {"version": "15"}, "Weights": {"Passing": 3, "Warning": 1}},
        "Check": {"CheckID": "disk", "Name": "disk", "Status": "passing", "Output": "half full"}})
    api.write("PUT", "/catalog/register", {"Node": f"{tag}-gone", "Address": "127.0.0.3"})
    api.write("PUT", "/catalog/deregister", {"Node": f"{tag}-gone"})
    api.write("PUT", "/coordinate/update", {"Node": tag, "Coord": {
        "Vec": [0.5] * 8, "Error": 1.5, "Adjustment": 0, "Height": 0.25}})
    api.write("PUT", "/agent/service/register", {
        "Name": f"{tag}-web", "Address": "127.0.0.1", "Port": 9, "Tags": ["blue"],
        "Checks": [{"CheckID": f"{tag}-ttl", "TTL": "24h", "Notes": "set by the service"},
                   {"CheckID": f"{tag}-tcp", "TCP": "127.0.0.1:9", "Interval": "1s"}]})
    # Only ports in the range of sidecars are indexed.
    api.write("PUT", "/agent/service/register", {"Name": f"{tag}-proxy", "Port": 21000})
    api.write("PUT", f"/agent/check/warn/{tag}-ttl", note="slow")
    api.wait_for("refused", f"/health/checks/{tag}-web")
    api.read("rack", f"/catalog/node/{tag}")
    api.read("half full", f"/health/service/{tag}-db")
    api.read("slow", f"/health/checks/{tag}-web")
    api.read("blue", f"/catalog/service/{tag}-web", ignore=("NodeMeta",))
    api.read('"body": null', f"/catalog/node/{tag}-gone")
    api.read("0.25", f"/coordinate/node/{tag}")


def keys(api: Client, tag: str) -> None:
    binary = bytes(range(0, 256, 5))
    api.write("PUT", f"/kv/{tag}/binary", binary, flags=2**63)
    for name in ("empty", "deleted"):
        api.write("PUT", f"/kv/{tag}/{name}")
    api.write("DELETE", f"/kv/{tag}/deleted")
    api.write("PUT", "/txn", [
        {"KV": {"Verb": "set", "Key": f"{tag}/txn/{name}", "Value": encoded(name.encode())}}
        for name in ("one", "two")])
    api.write("PUT", f"/kv/nacos/public/{tag}/from-consul", "a config of Nacos")
    api.read(encoded(binary), f"/kv/{tag}/", recurse="")
    api.read("", f"/kv/{tag}/deleted", status=404)
    api.read("a config of Nacos", f"/kv/nacos/public/{tag}/from-consul", raw="")


def sessions_and_queries(api: Client, tag: str) -> None:
    held, ended = (api.write("PUT", "/session/create", {
        "Name": name, "Node": tag, "NodeChecks": ["disk"], "TTL": "24h", "LockDelay": "60s"})["ID"]
        for name in ("held", "ended"))
    assert api.write("PUT", f"/kv/{tag}/locks/held", "leader", acquire=held)
    assert api.write("PUT", f"/kv/{tag}/locks/delayed", "former leader", acquire=ended)
    api.write("PUT", f"/session/destroy/{ended}")
    api.read(held, f"/session/node/{tag}")
    api.read(held, f"/kv/{tag}/locks/held")

    query = api.write("POST", "/query", {
        "Name": f"{tag}-query", "Session": held, "DNS": {"TTL": "10s"},
        "Service": {"Service": f"{tag}-db", "Tags": ["primary"], "OnlyPassing": True}})["ID"]
    api.read("primary", f"/query/{query}")
    api.read("5432", f"/query/{tag}-query/execute", ignore=("LastContact", "KnownLeader"))
    api.write("PUT", f"/event/fire/{tag}-deploy", "payload")
    api.read(encoded(b"payload"), "/event/list", name=f"{tag}-deploy")


def config_entries(api: Client, tag: str) -> None:
    api.write("PUT", "/config", {"Kind": "service-defaults", "Name": f"{tag}-web",
                                 "Protocol": "http", "Meta": {"owner": "team a"}})
    pair = {"source": f"{tag}-web", "destination": f"{tag}-db"}
    api.write("PUT", "/connect/intentions/exact", {"Action": "allow", "Description": "reads"},
              **pair)
    api.write("PUT", "/operator/autopilot/configuration", {"MaxTrailingLogs": 777})
    api.read("team a", f"/config/service-defaults/{tag}-web")
    api.read("reads", "/connect/intentions/exact", **pair)
    api.read("777", "/operator/autopilot/configuration")


def acls(api: Client, tag: str) -> None:
    acl = api.but(prefix="/v1/acl")
    acl.write("PUT", "/policy", {"Name": tag, "Description": "reads its own keys",
                                 "Rules": f'key_prefix "{tag}/" {{ policy = "read" }}'})
    acl.write("PUT", "/role", {"Name": tag, "Policies": [{"Name": tag}],
                               "ServiceIdentities": [{"ServiceName": f"{tag}-web"}]})
    token, revoked = (acl.write("PUT", "/token", {"Roles": [{"Name": tag}], "ExpirationTTL": "24h"})
                      for _ in range(2))
    acl.write("DELETE", f"/token/{revoked['AccessorID']}")
    acl.write("PUT", "/auth-method", {"Name": tag, "Type": "jwt", "Config": {
        "JWTValidationPubKeys": [PUBLIC_KEY], "JWTSupportedAlgs": ["EdDSA"]}})
    rule = acl.write("PUT", "/binding-rule", {"AuthMethod": tag, "BindType": "role",
                                              "BindName": tag})
    acl.read("key_prefix", f"/policy/name/{tag}")
    acl.read(f"{tag}-web", f"/role/name/{tag}")
    acl.read("ExpirationTime", f"/token/{token['AccessorID']}")
    acl.read("EdDSA", f"/auth-method/{tag}")
    acl.read(tag, f"/binding-rule/{rule['ID']}")
    limited = api.with_headers({"X-Consul-Token": token["SecretID"]})
    limited.read("one", f"/kv/{tag}/txn/one", raw="")
    limited.read("", "/acl/policies", status=403)
    api.with_headers({"X-Consul-Token": revoked["SecretID"]}).read("", f"/kv/{tag}/txn/one",
                                                                   status=403)
