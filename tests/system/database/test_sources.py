"""What differs between installations: upgraded tables, Nacos 3.2, time zones and MySQL's TLS."""

import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from clients.support.accounts import ask
from harness.support.assertions import same
from system.database.mirror import shows
from system.database.nodes import NACOS, NACOS_IN_MYSQL, Migration, metric, node_with, publish
from system.database.servers import Database, MariaDb, mariadb, postgres
from system.database.sources import UPGRADED, has_only_live_configs

LIVE = {"config": 6, "gray": 1}


def test_migration_skips_what_an_upgraded_nacos_deleted() -> None:
    with node_with({}) as node:
        for source in (Database(postgres(), UPGRADED),
                       Database(mariadb(), UPGRADED.replace("timestamp", "datetime"))):
            for change in ("", "ALTER TABLE his_config_info DROP gray_name"):
                source.sql(change)
                added = Migration(node, source.url, "--dry-run").count("added")
                same({kind: added[kind] for kind in LIVE}, LIVE)
        Migration(node, source.url)
        has_only_live_configs(node)


def test_takeover_drops_what_an_upgraded_nacos_deleted() -> None:
    base = Database(postgres(), UPGRADED)
    with node_with(base.settings) as node:
        has_only_live_configs(node)
        shows(base, "SELECT id FROM config_info WHERE id > 10 ORDER BY id",
              (13,), (14,), (15,), (16,))
        shows(base, "SELECT gray_name FROM config_info_gray", ("tag_blue",))
        shows(base, "SELECT tag_id FROM config_info_tag", ("blue",))
        shows(base, "SELECT * FROM config_info_beta")


def test_namespaces_are_mirrored_to_timestamp_columns() -> None:
    base = Database(postgres(), NACOS + "ALTER TABLE tenant_info " + ", ".join(
        f"ALTER {column} TYPE timestamp(6) USING '2024-01-01 08:00:00'"
        for column in ("gmt_create", "gmt_modified")))
    with node_with(base.settings) as node:
        path = "/v1/console/namespaces"
        ask(node, "PUT", path, namespace="dev", namespaceShowName="Renamed", namespaceDesc="d")
        ask(node, "POST", path, customNamespaceId="new", namespaceName="New")
        shows(base, "SELECT tenant_name, gmt_create = '2024-01-01 08:00:00' FROM tenant_info "
              "ORDER BY id", ("Renamed", True), ("New", False))
        same(metric(node, "db_rows_skipped_total"), 0)


def test_a_copied_zone_file_is_the_host_time_zone() -> None:
    # The second path is that of a host's file mounted over a container's /etc/localtime.
    for name, zone in (("localtime", "Asia/Shanghai"), ("zoneinfo/Etc/UTC", "America/New_York")):
        base = Database(postgres())
        with tempfile.TemporaryDirectory() as folder:
            copy = Path(folder, name)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(f"/usr/share/zoneinfo/{zone}", copy)
            node = node_with({**base.settings, "db.url.0": base.url.partition("?")[0]})
            node.env["TZ"] = f":{copy}"
            with node:
                publish(node, "a", "x")
                shows(base, "SELECT round(extract(epoch FROM gmt_modified - (now() AT TIME ZONE "
                      f"'{zone}')) / 3600) FROM config_info", (0,))


def _certificate(folder: Path, name: str) -> Path:
    """Self-signed and without a host name, like the one that MySQL generates."""
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                    "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", f"/CN={name}",
                    "-keyout", f"{name}.key", "-out", f"{name}.pem"],
                   cwd=folder, check=True, capture_output=True)
    return folder / f"{name}.pem"


def test_mysql_tls_modes_match_those_of_its_clients() -> None:
    with tempfile.TemporaryDirectory() as folder, node_with({}) as node:
        own, other = (_certificate(Path(folder), name) for name in ("own", "other"))
        server = MariaDb(f"--ssl-cert={own}", f"--ssl-key={own.with_suffix('.key')}",
                         "--require-secure-transport=ON", "--bind-address=127.0.0.1,127.0.0.2")
        # Connector/C 3.4 verifies less for 127.0.0.1, and cannot leave out the host name.
        url = Database(server, NACOS_IN_MYSQL).url.replace("127.0.0.1", "127.0.0.2")
        connector = subprocess.check_output(["mariadb_config", "--cc_version"], text=True)
        wrong_name = "" if connector.startswith("3.3.") else "TLS/SSL error"
        # With 3.4, MariaDB 11.4 and later sign their certificate with the user's password.
        no_ca = "TLS/SSL error" if connector.startswith("3.3.") else ""
        plain_text = "Access denied|insecure transport"
        for query, flags, error in (
                ("", (), ""), ("sslMode=PREFERRED", (), ""), ("sslMode=required", (), ""),
                (f"sslMode=VERIFY_CA&sslrootcert={own}", (), wrong_name),
                ("sslMode=VERIFY_CA", ("--from-ca", str(own)), wrong_name),
                ("useSSL=false&sslMode=REQUIRED", (), ""),
                ("sslMode=DISABLED", (), plain_text),
                ("useSSL=false", (), plain_text),
                # A failed handshake falls back to plain text only if TLS is optional.
                (f"sslcert={folder}/missing", (), plain_text),
                (f"sslcert={folder}/missing&sslMode=REQUIRED", (), "TLS/SSL error"),
                ("sslMode=VERIFY_CA", (), no_ca),
                (f"sslMode=VERIFY_CA&sslrootcert={other}", (), "TLS/SSL error"),
                (f"sslrootcert={other}", (), "TLS/SSL error"),
                (f"sslMode=VERIFY_IDENTITY&sslrootcert={own}", (), "TLS/SSL error"),
                ("", ("--from-ca", str(own)), "TLS/SSL error"),
                ("useSSL=true&verifyServerCertificate=true", (), no_ca),
                ("sslMode=REQUIERD", (), 'invalid sslMode "REQUIERD"')):
            done = Migration(node, f"{url}&{query}", "--dry-run", *flags, code=1 if error else 0)
            assert re.search(error, done.errors), (query, done.errors)
        without_tls = Database(mariadb()).url
        assert "no TLS" in Migration(node, without_tls + "&requireSSL=true", code=1).errors
