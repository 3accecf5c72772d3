"""Where Muster may answer a random request otherwise than the real Consul, and why."""

import dataclasses
import json
import re

from apis.consul.real import Version
from golden.consul_compare import ABSENT, Difference, Wanted


@dataclasses.dataclass(frozen=True)
class Tolerated:
    """route   a pattern for the beginning of the target, after /v1/
    places  as those of `Wanted`
    theirs  a pattern for the beginning of what Consul has there; `ours` likewise
    before  the first version that is known to answer as Muster does
    """

    route: str
    places: str
    reason: str
    theirs: str = ""
    ours: str = ""
    before: Version = (99,)

    def covers(self, version: Version, target: str, difference: Difference) -> bool:
        expected = difference.expected
        text = expected if isinstance(expected, str) else json.dumps(expected)
        return bool(version < self.before and re.match(f"/v1/({self.route})", target)
                    and re.match(self.theirs, text)
                    and Wanted("", [], self.places, self.reason, self.ours).covers(difference))


V14, V20 = (1, 14), (1, 20)
NEWER = "newer than this Consul"
REWORDED = "Consul has reworded the error"
NOT_FOUND = "Consul has come to answer 404 for unknown ids"
STORED_ALIKE = "Muster stores empty and absent alike"


def _members(names: str) -> str:
    return " ".join(f"**/{name}" for name in names.split())


OF_OLDER_VERSIONS = [
    Tolerated("", _members("Meta/consul-version NodeMeta/consul-version ServiceLocality TCPUseTLS"),
              NEWER, ABSENT, before=V20),
    Tolerated("agent/", "header:Content-Type", NEWER, ABSENT, "text/plain", V20),
    Tolerated("", "header:X-Consul-Default-ACL-Policy header:X-Consul-Query-Backend",
              NEWER, ABSENT, before=V14),
    Tolerated("txn", "/NotModified /Backend /ResultsFilteredByACLs", NEWER, ABSENT, before=V14),
    Tolerated("", _members("Interval Timeout ExposedPort Mode ServiceSocketPath PeerName"),
              NEWER, ABSENT, before=V14),
    Tolerated("agent/", _members("Datacenter TLSServerName UDP GRPC GRPCUseTLS OSService"),
              NEWER, ABSENT, before=V14),
    Tolerated("txn", "/Index", "an index is no longer 0", "0$", "1$", V14),
    Tolerated("", "**/Port", "port 0 is now left out", "0$", ABSENT, V14),
    Tolerated("kv/.*raw", "header:Content-Type", "the type of a value is no longer guessed",
              "", "text/plain$", V14),
    Tolerated("kv/", "body", REWORDED, "invalid session", "raft apply failed: invalid sess", V14),
    Tolerated("session/create", "body", REWORDED, "Missing|Check", "apply failed: ", V14),
    Tolerated("catalog/register", "body", REWORDED, "failed inserting check: Missing service",
              "Unknown service ID", V14),
    Tolerated("agent/check/", "status", NOT_FOUND, "500 .* does not ", "404", V14),
    Tolerated("agent/[a-z]+/deregister", "status", NOT_FOUND, "200", "404 Unknown", V14),
    Tolerated("agent/service/maintenance", "body", REWORDED, "No service", "Unknown service", V14),
    Tolerated("agent/health/service/id/.*format=text", "body header:Content-Type",
              "an unknown id is no longer reported in JSON", '"ServiceId|application/json',
              "ServiceId|text/plain", V14),
]
BY_CHANCE = [
    Tolerated("agent/health/service/name/", "body header:X-Consul-Reason",
              "of two equally bad instances Consul tells whichever it meets first",
              "(critical|maintenance)$", "(critical|maintenance)$"),
]
ON_PURPOSE = [
    Tolerated("agent/health/", "**/ServiceTags", STORED_ALIKE, r"\[\]$", "null$"),
    Tolerated("txn", "**Tags", STORED_ALIKE, "null$", r"\[\]$"),
]
TOLERATED = OF_OLDER_VERSIONS + BY_CHANCE + ON_PURPOSE
