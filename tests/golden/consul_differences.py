"""What is answered otherwise than by Consul, on purpose. One that no longer differs fails."""

from golden.consul_compare import Wanted

GO_TYPES = "the names of Go's types mean nothing to a client"
NO_SOA = "without the SOA a resolver cannot keep an empty answer"

WANTED = [
    Wanted("http-redirects", [1, 2, 3], "body header:Content-Type", "Location says it all"),
    Wanted("session-errors", [8, 10], "body", GO_TYPES, "Request decode failed: "),
    Wanted("txn-errors", [8], "body", GO_TYPES, "Failed to parse body: "),
    Wanted("agent-service-errors", [7, 20], "body", GO_TYPES, "Request decode failed: "),
    Wanted("acl-token-errors", [9], "body", GO_TYPES, "Token decoding failed: "),
    Wanted("acl-denied-writes", [23], "status",
           "destroying a session needs the right, whether it exists or not", "403"),
    Wanted("dns:class-ch", [1], "rcode flags answer", "only the class IN has these names"),
    Wanted("dns:addr-v4-dc", [1], "answer", "the name is spelled as it was asked", "1: 0A090601"),
    *(Wanted(f"dns:node-{name}", [1], "authority", NO_SOA, r"1: consul\. 0 IN SOA ")
      for name in ("aaaa-none", "srv", "v6-a", "cname-cname", "mx")),
]
