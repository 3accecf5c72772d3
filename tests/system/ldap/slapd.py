"""A real OpenLDAP server on loopback, and its tools. The suite has unpacked them."""

import os
import subprocess
from pathlib import Path

from harness.support.commands import run
from harness.support.server import ROOT, free_port, is_listening, wait_until

UNPACKED = ROOT / "build/slapd"
LIBRARIES = ":".join(map(str, UNPACKED.glob("**/*-linux-gnu")))
BASE = "dc=example,dc=org"
SERVICE = f"cn=admin,{BASE}"
SERVICE_PASSWORD = "of the service"
MAX_WAIT_S = 20

CONFIGURATION = """
include {unpacked}/etc/ldap/schema/core.schema
include {unpacked}/etc/ldap/schema/cosine.schema
include {unpacked}/etc/ldap/schema/inetorgperson.schema
modulepath {unpacked}/usr/lib/ldap
moduleload back_mdb
moduleload memberof
moduleload ppolicy
{tls}
database mdb
suffix "{base}"
rootdn "{service}"
rootpw "{password}"
directory {folder}
overlay memberof
overlay ppolicy
ppolicy_default "cn=policy,{base}"
"""
ONLY_TLS_1_1_IN_OPENSSL = """
openssl_conf = start
[start]
ssl_conf = ssl
[ssl]
system_default = old
[old]
MinProtocol = TLSv1.1
MaxProtocol = TLSv1.1
CipherString = DEFAULT@SECLEVEL=0
"""


def uses_gnutls() -> bool:
    """Debian 12 links OpenLDAP with GnuTLS, and Debian 13 with OpenSSL."""
    return "libgnutls" in run("ldd", UNPACKED / "usr/sbin/slapd",
                              env={**os.environ, "LD_LIBRARY_PATH": LIBRARIES})


class Slapd:
    """With a certificate (its key lies beside it) it also speaks TLS. Empty at first."""

    def __init__(self, folder: Path, certificate: Path | None = None,
                 only_tls_1_1: bool = False) -> None:
        folder.mkdir()
        self._environment = {**os.environ, "LD_LIBRARY_PATH": LIBRARIES}
        tls = "" if certificate is None else (
            f"TLSCertificateFile {certificate}\n"
            f"TLSCertificateKeyFile {certificate.with_suffix('.key')}\n")
        if only_tls_1_1 and uses_gnutls():
            tls += "TLSCipherSuite NORMAL:-VERS-ALL:+VERS-TLS1.1"
        elif only_tls_1_1:
            (folder / "openssl.cnf").write_text(ONLY_TLS_1_1_IN_OPENSSL)
            self._environment["OPENSSL_CONF"] = str(folder / "openssl.cnf")
        settings = folder / "slapd.conf"
        settings.write_text(CONFIGURATION.format(
            unpacked=UNPACKED, tls=tls, base=BASE, service=SERVICE, password=SERVICE_PASSWORD,
            folder=folder))
        self._port = free_port()
        self.plain = f"ldap://127.0.0.1:{self._port}"
        self.secure = f"ldaps://127.0.0.1:{self._port + 1000}"
        self._log = folder / "slapd.log"
        self._command: list[str | Path] = [
            UNPACKED / "usr/sbin/slapd", "-d", "0", "-f", settings, "-h",
            self.plain if certificate is None else f"{self.plain} {self.secure}"]
        self.start()

    def start(self) -> None:
        """Also again, with what was added before."""
        with self._log.open("ab") as log:
            self._process = subprocess.Popen(
                self._command, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                env=self._environment)
        try:
            wait_until(self._answers, MAX_WAIT_S, "slapd answers")
        except AssertionError as problem:
            self.stop()
            raise AssertionError(f"{problem}: {self._log.read_text()}") from None

    def _answers(self) -> bool:
        assert self._process.poll() is None, f"slapd ended with {self._process.returncode}"
        return is_listening(self._port)

    def add(self, entries: str) -> None:
        """In LDIF; changes, too."""
        run(UNPACKED / "usr/bin/ldapadd", "-x", "-H", self.plain, "-D", SERVICE,
            "-w", SERVICE_PASSWORD, input=entries, timeout_s=MAX_WAIT_S,
            env={**os.environ, "LD_LIBRARY_PATH": LIBRARIES})

    def stop(self) -> None:
        """Nobody else gets its port."""
        self._process.terminate()
        self._process.wait(MAX_WAIT_S)
