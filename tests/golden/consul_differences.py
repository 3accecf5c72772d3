"""What is answered otherwise than by Consul, on purpose. One that no longer differs fails."""

from golden.consul_compare import ABSENT, Wanted

GO_TYPES = "the names of Go's types mean nothing to a client"
NO_SOA = "without the SOA a resolver cannot keep an empty answer"
NO_GOSSIP = "there is no gossip, and no gRPC port"
ANYTHING = ".*"  # only for values that depend on timing
OWN_WORDS = "said in words of our own"


def each(steps: dict[str, list[int]], places: str, reason: str, instead: str) -> list[Wanted]:
    return [Wanted(sequence, those, places, reason, instead) for sequence, those in steps.items()]


WANTED = [
    Wanted("http-methods", [6, 7], "body header:Content-Type header:Allow",
           "prepared queries answer OPTIONS as all other routes do",
           "$|OPTIONS,GET,PUT,DELETE$|text/plain"),
    Wanted("http-unknown-paths", [7], "body", OWN_WORDS, "Consul Agent"),
    Wanted("http-redirects", [1, 2, 3], "body header:Content-Type", "Location says it all",
           f"$|{ABSENT}"),
    Wanted("http-redirects", [4], "body header:*", "a refusal names its cause",
           "request target is malformed|close$|text/plain|allow$"),
    Wanted("http-redirects", [5], "status", "a lone % in a query stands for itself", "200"),
    Wanted("http-params", [2], "status", "the default namespace is the only one", "200"),
    Wanted("http-consistency", [5], "header:X-Cache header:Age", "nothing old is served",
           f"MISS$|{ABSENT}"),
    *each({"http-params": [4], "http-consistency": [4, 5], "catalog-errors": [23],
           "query-crud": [9, 20, 21, 23], "query-errors": [11], "query-session": [5],
           "block-wake-health": [3, 6, 9, 21, 24], "acl-token-sources": [8, 9],
           "acl-tokens": [9, 10, 12, 13, 15, 19], "acl-token-errors": [12],
           "acl-policies": [7, 8], "acl-identities": [8]},
          "header:X-Consul-KnownLeader", "there is a leader: Consul forgets to say so", "true"),
    *each({"http-consistency": [4, 5], "block-wake-health": [3, 6, 9, 21, 24]},
          "header:X-Consul-Query-Backend", "there is one way to wait", "blocking-query"),
    *each({"kv-limits": [1], "txn-limits": [3]}, "header:Connection",
          "the body was read, so the connection can go on", ABSENT),
    *each({"session-errors": [10], "agent-service-errors": [20]}, "body", GO_TYPES,
          "Request decode failed: "),
    Wanted("config-errors", [8], "body", GO_TYPES, "Request decoding failed: "),
    *each({"agent-service-minimal": [2], "agent-service-full": [2], "agent-sidecar": [2],
           "agent-service-lowercase": [2], "agent-service-ipv6-host": [2, 4],
           "agent-service-hash": [2, 3, 4, 6]},
          "header:X-Consul-ContentHash", "clients only hand it back", "[0-9a-f]{16}$"),
    Wanted("agent-sidecar", [3], "/0/Checks/1/Output /0/Checks/2/Output /0/Checks/2/Status",
           "an alias counts serfHealth, too; whether checks have run yet is chance", ANYTHING),
    *each({"http-consistency": [4, 5], "catalog-lists": [4, 5], "peering-ui-misc": [6]},
          "**Meta/grpc_* **Meta/serf_*", NO_GOSSIP, ABSENT),
    *each({"agent-misc": [1, 2, 3], "acl-filtered-reads": [18]},
          "/*/Port /*/Tags/bootstrap /*/Tags/ft_* /*/Tags/grpc_* /*/Tags/wan_*", NO_GOSSIP,
          rf"\d+$|{ABSENT}"),
    Wanted("status-operator", [13], "body", NO_GOSSIP, "Keyring is empty"),
    Wanted("agent-misc", [11], "header:X-Consul-Reason", "Prometheus' form is always on", ABSENT),
    Wanted("peering-ui-misc", [3, 8], "status", "peering and the mesh are off", "500"),
    Wanted("peering-ui-misc", [6], "**Tags", "no tags are an empty list everywhere", r"\[\]$"),
    Wanted("acl-kv", [15], "header:X-Consul-Results-Filtered-By-ACLs", "as in all lists", "true"),
    Wanted("acl-tokens", [3], "/ExpandedPolicies/1/Name", "another hash", "synthetic-policy-"),
    Wanted("acl-auth-methods", [2], "body", "jwt is the only type", "Invalid Auth Method: Type"),
    Wanted("acl-auth-methods", [16], "/Schema /Description", OWN_WORDS,
           'Registers a service|{"type":"object"'),
    Wanted("dns:class-ch", [1], "rcode flags answer", "only the class IN has these names",
           "REFUSED$|qr rd$|0: $"),
    Wanted("dns:addr-v4-dc", [1], "answer", "the name is spelled as it was asked", "1: 0A090601"),
    *(Wanted(f"dns:{name}", [1], "authority", NO_SOA, r"1: consul\. 0 IN SOA ")
      for name in ("node-aaaa-none", "node-srv", "node-v6-a", "node-cname-cname", "node-mx",
                   "virtual")),
    *each({"dns:many-udp-512": [1], "dns:many-srv-1232": [1]}, "edns_answer",
          "an answer that is cut keeps its OPT record (RFC 6891, 7)", '{"size": (512|1232),'),
    Wanted("dns:many-srv-1232", [1], "answer additional",
           "names are compressed less, so fewer fit", "16: "),
    Wanted("dns:opcode-status", [1], "question_echo", "a refusal repeats its question",
           r'\["golden-one\.service\.consul\. IN A"\]$'),
]
