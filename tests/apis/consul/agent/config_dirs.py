"""Configuration directories of client agents, in the styles that are common in public.

`@WEB@` stands for a server whose path is its response's status, and `@CLOSED@` for an address
where nothing listens. Consul 1.7 must be able to read them.
"""

from pathlib import Path

Files = dict[str, str]

PACKAGE: Files = {
    "consul.env": "",
    "consul.hcl": """
        # Full configuration options can be found in the documentation.
        datacenter = "dc1"
        node_name  = "package"
        node_id    = "7B2F0C1E-52A4-4F0B-9C53-0D1E2F3A4B5C"
        server     = false
        bind_addr  = "127.0.0.2"
        client_addr = "{{ GetAllInterfaces | include \\"name\\" \\"^lo$\\" | attr \\"address\\" }}"
        node_meta { rack = "r1" }
        dns_config {
          node_ttl = "7s"
          service_ttl { "*" = "5s", "web" = "30s" }
        }
        telemetry {
          disable_hostname = true // no prefix
        }
    """,
    "override.hcl": 'node_meta = { rack = "r2", role = "web" }',
    "web.hcl": """
        service {
          name = "web"
          id   = "web-1"
          port = 8080
          tags = ["primary", "v1",]
          meta = { version = "1.4" }
          weights { passing = 10 }
          check {
            http     = "http://@WEB@/200"
            interval = "1s"
            timeout  = "30s"
            header { X-Probe = ["consul"] }
          }
          checks = [
            { tcp = "@WEB@", interval = "1s" },
            { id = "warmed-up", name = "Cache", ttl = "1h", status = "passing" },
          ]
        }
    """,
    "workers.hcl": """
        services {
          name    = "worker"
          id      = "worker-1"
          address = "127.0.0.11"
          port    = 9001
          check { http = "http://@WEB@/429", interval = "1s" }
        }
        services {
          name    = "worker"
          id      = "worker-2"
          address = "127.0.0.12"
          port    = 9002
          check { tcp = "@CLOSED@", interval = "1s" }
        }
    """,
    "disabled/old.hcl": 'service { name = "old" }',
}

ANSIBLE: Files = {
    "config.json": """{
        "node_name": "ansible", "node_id": "11111111-2222-3333-4444-555555555555",
        "datacenter": "DC1", "domain": "consul.", "server": false, "ui": false,
        "bind_addr": "127.0.0.3", "advertise_addr": "127.0.0.3",
        "advertise_addr_wan": "127.0.0.33",
        "addresses": {"dns": "127.0.0.1", "http": "127.0.0.1", "https": "127.0.0.1"},
        "ports": {"https": -1, "grpc": -1}, "log_level": "INFO", "recursors": [],
        "enable_script_checks": false, "enable_local_script_checks": true,
        "dns_config": {"only_passing": true, "allow_stale": true},
        "performance": {"leave_drain_time": "1s", "raft_multiplier": 1}
    }""".replace("\n", "\r\n"),
    "empty.json": "",
    "service_db.json": """{"service": {
        "name": "db", "address": "", "port": 5432, "tags": [], "meta": null,
        "enable_tag_override": true,
        "tagged_addresses": {"wan": {"address": "127.0.0.34", "port": 15432}},
        "checks": [{"args": ["sh", "-c", "echo accepting connections"], "interval": "1s",
                    "notes": "pg_isready", "deregister_critical_service_after": "90m"}]
    }}""",
    "service_cache.json": """{"Services": [
        {"ID": "cache-1", "Name": "cache", "Tags": ["eu.west"], "Address": "::1", "Port": 6379},
        {"Name": "cron"}
    ]}""",
    "service_db.json.bak": '{"service": {"name": "backup"}}',
    "z_checks.json": """{
        "check": {"id": "disk", "name": "Disk usage", "interval": "1s",
                  "args": ["sh", "-c", "echo 91% used; exit 1"]},
        "checks": [{"name": "nightly job", "ServiceID": "cron", "ttl": "25h"},
                   {"id": "needs-db", "name": "Database", "service_id": "cache-1",
                    "alias_service": "db"}]
    }""",
}

MESH: Files = {
    "agent.hcl": """
        node_name = "mesh"
        node_id   = "aaaaaaaa-2222-3333-4444-555555555555"
        bind_addr = "127.0.0.4"
        connect { enabled = true }
    """,
    "api.hcl": """
        service {
          name = "api"
          port = 9090
          tags = ["mesh"]
          connect {
            sidecar_service {
              proxy {
                config { protocol = "http" }
                upstreams = [{ destination_name = "billing", local_bind_port = 9191 }]
              }
            }
          }
        }
    """,
    "billing.json": '{"service": {"name": "billing", "port": 9092, "connect": {"native": true}}}',
}

DIRECTORIES = {"package": PACKAGE, "ansible": ANSIBLE, "mesh": MESH}


def write_files(directory: Path, files: Files, web: str, closed: str) -> None:
    for name, content in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(content.replace("@WEB@", web).replace("@CLOSED@", closed))
