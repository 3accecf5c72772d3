"""What was done to the recorded Apollo through its portal, done by the Open API."""


from apis.apollo.shared import USER, Portal
from harness.support.api_nodes import Node
from harness.support.apollo_api import new_consumer

KEYS = "/apps/golden-keys/envs/DEV/accesskeys"


class Stage:
    def __init__(self, node: Node) -> None:
        self.node, self.portal = node, Portal(node)
        self.secret = self._key = ""
        # As long as there is no user at all, any name is one.
        self.portal.do("POST", "/users?isCreate=true", {
            "username": "golden-user", "userDisplayName": "Golden", "email": "golden@example.com",
            "password": "correct horse 7 battery", "enabled": 1})
        self.tokens = {"token": new_consumer(self.portal, "golden-consumer", may_create=True),
                       "token-plain": new_consumer(self.portal, "golden-plain", may_create=False)}
        self.portal.do("POST", "/apps", {"app": {
            "appId": "golden-foreign", "name": "golden-foreign", "orgId": "TEST1",
            "orgName": "Test 1", "ownerName": USER, "dataChangeCreatedBy": USER}})

    def _switch_key(self, mode: int | None) -> None:
        how = "deactivation?" if mode is None else f"activation?mode={mode}&"
        self.portal.do("PUT", f"{KEYS}/{self._key}/{how}operator={USER}")

    def prepare(self, sequence: str) -> None:
        """What its `before` tells."""
        match sequence:
            case "public-merged":
                self.portal.do("POST", f"/namespaces?operator={USER}", [
                    {"appId": "golden-other", "env": "DEV", "clusterName": "default",
                     "appNamespaceName": "golden-shared"}])
            case "keys-open":
                key = self.portal.do("POST", f"{KEYS}?operator={USER}")
                self.secret, self._key = key["secret"], key["id"]
            case "keys-filter":
                self._switch_key(0)
            case "keys-observer":
                self._switch_key(None)
                self._switch_key(1)
            case "keys-off":
                self._switch_key(None)
            case "lock-on":
                self.portal.do("POST", "/server/envs/DEV/config-db/config",
                               {"key": "namespace.lock.switch", "value": "true"})
            case _:
                raise AssertionError(f"nothing is known to come before {sequence}")
