#!/usr/bin/env python3
"""Logins by a real OpenLDAP server, and by servers that fail; see README.md."""

import argparse
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests"))

from system.ldap.bad_servers import Cutting, Dripping, Silent
from system.ldap.certificates import Authority
from system.ldap.nodes import Nodes
from system.ldap.slapd import BASE, MAX_WAIT_S, SERVICE, SERVICE_PASSWORD, Slapd, uses_gnutls

PEOPLE = f"ou=people,{BASE}"
ANN = f"uid=ann,{PEOPLE}"
ANN_IN = ["ok", "LDAP_ann", ANN, ""]
REFUSED = ["unauthenticated", "unknown user or wrong password"]


def entry(dn: str, kind: str, *lines: str) -> str:
    return "\n".join([f"dn: {dn}", f"objectClass: {kind}", *lines, "", ""])


def person(uid: str, *lines: str, folder: str = PEOPLE) -> str:
    return entry(f"uid={uid},{folder}", "inetOrgPerson", "cn: x", "sn: x", *lines)


ENTRIES = "".join((
    entry(BASE, "domain"),
    entry(f"cn=policy,{BASE}", "pwdPolicy", "objectClass: organizationalRole",
          "pwdAttribute: userPassword", "pwdLockout: TRUE"),
    entry(PEOPLE, "organizationalUnit"),
    person("ann", "userPassword: secret"),
    person("Jörg Müller", "userPassword: Schlüssel"),
    person("none"),
    person("locked", "userPassword: secret", "pwdAccountLockedTime: 000001010000Z"),
    person("twin", "userPassword: secret"),
    entry(f"ou=more,{PEOPLE}", "organizationalUnit"),
    person("twin", "userPassword: secret", folder=f"ou=more,{PEOPLE}"),
    # One more than the search wants to know of.
    person("twin", "userPassword: secret", folder=ANN),
    entry(f"cn=Ops Team,{BASE}", "groupOfNames", f"member: {ANN}"),
    entry(f"cn=dev,{BASE}", "groupOfNames", f"member: {ANN}"),
))


def log_in(*users: tuple[str, str], **settings: object) -> list[list[str]]:
    """What each is answered. A double underscore in a setting's name is a dot."""
    values = {"basedc": PEOPLE, "userDn": SERVICE, "password": SERVICE_PASSWORD,
              "timeout": 1000 * MAX_WAIT_S, **settings}
    words = [f"--core.auth.ldap.{name.replace('__', '.')}={value}"
             for name, value in values.items()]
    with tempfile.TemporaryDirectory() as without_settings:
        done = subprocess.run(
            [ROOT / "build/release/ldap-log-in", *words], cwd=without_settings, text=True,
            input="".join(f"{name}\t{password}\n" for name, password in users),
            capture_output=True, timeout=3 * MAX_WAIT_S, check=False)
    assert done.returncode == 0, f"ended with {done.returncode}: {done.stderr}"
    assert SERVICE_PASSWORD not in done.stdout + done.stderr, "a password is shown"
    return [line.split("\t") for line in done.stdout.splitlines()]


def same(got: object, wanted: object) -> None:
    assert got == wanted, f"{got} instead of {wanted}"


def no_answer(why: str, **settings: object) -> None:
    """Ann gets no details, and the operator gets the reason."""
    code, *text = log_in(("ann", "secret"), **settings)[0]
    assert code == "unavailable" and why in text[0], f"{code}: {text}"


class Suite:
    """The checks. Each is a method without arguments that raises AssertionError."""

    def __init__(self, folder: Path, at_the_end: ExitStack) -> None:
        self.folder = folder
        self.at_the_end = at_the_end
        self.authority = Authority(folder, "authority")
        self.directory = self._with_certificate("good")
        self.directory.add(ENTRIES)

    def _log_in(self, *users: tuple[str, str], **settings: object) -> list[list[str]]:
        return log_in(*users, url=self.directory.plain, **settings)

    def _with_certificate(self, name: str, alternative_name: str = "IP:127.0.0.1",
                          days: int = 2, only_tls_1_1: bool = False) -> Slapd:
        certificate = self.authority.signs(name, alternative_name, days)
        out = Slapd(self.folder / f"with-{name}", certificate, only_tls_1_1)
        self.at_the_end.callback(out.stop)
        return out

    # -- who comes in -------------------------------------------------------------

    def passwords(self) -> None:
        same(self._log_in(("ann", "secret"), ("ann", "Secret"), ("ann", ""), ("", "secret"),
                          ("nobody", "secret"), ("none", "secret"), ("locked", "secret")),
             [ANN_IN] + [REFUSED] * 6)

    def filters(self) -> None:
        """What would be one is a name that nobody has."""
        same(self._log_in(*((name, "secret") for name in (
            "*", "an*", "*)(uid=*", "ann)(cn=*", "x)(|(uid=ann)", "\\61nn", "ann\\"))),
            [REFUSED] * 7)

    def several_matches(self) -> None:
        same(self._log_in(("twin", "secret")), [REFUSED])
        same(self._log_in(("twin", "secret"), basedc=f"ou=more,{PEOPLE}")[0][:2],
             ["ok", "LDAP_twin"])

    def names(self) -> None:
        """However it is typed, a user has one name."""
        typed = [(name, "Schlüssel") for name in ("Jörg Müller", "JÖRG MÜLLER", " jörg  müller ")]
        same([who[:2] for who in self._log_in(*typed)], [["ok", "LDAP_Jörg Müller"]] * 3)
        same([who[:2] for who in self._log_in(*typed, case__sensitive="false")],
             [["ok", "LDAP_jörg müller"]] * 3)

    def groups(self) -> None:
        roles = f"CN=ops team, {BASE}:ROLE_ADMIN;cn=others,{BASE}:reader"
        same(self._log_in(("ann", "secret"), ("Jörg Müller", "Schlüssel"), role_mapping=roles),
             [[*ANN_IN[:3], "ROLE_ADMIN "],
              ["ok", "LDAP_Jörg Müller", f"uid=Jörg Müller,{PEOPLE}", ""]])

    # -- TLS ----------------------------------------------------------------------

    def tls(self) -> None:
        ca = self.authority.file
        same(log_in(("ann", "secret"), ("ann", "no"), url=self.directory.secure, ca=ca),
             [ANN_IN, REFUSED])
        same(self._log_in(("ann", "secret"), ("ann", "no"), start_tls="true", ca=ca),
             [ANN_IN, REFUSED])

    def wrong_certificates(self) -> None:
        """By both ways to TLS."""
        other = Authority(self.folder, "other").file
        mine = self.authority.file
        wrong_name = self._with_certificate("wrong-name", "DNS:directory.example,IP:127.0.0.2")
        expired = self._with_certificate("expired", days=-1)
        for server, ca in ((self.directory, other), (self.directory, ""), (wrong_name, mine),
                           (expired, mine)):
            no_answer("certificate", url=server.secure, ca=ca)
            no_answer("certificate", url=server.plain, ca=ca, start_tls="true")

    def old_tls(self) -> None:
        old = self._with_certificate("old", only_tls_1_1=True)
        # OpenSSL does not offer the old versions, so its handshake already fails.
        no_answer("does not support TLS 1.2" if uses_gnutls() else "protocol version",
                  url=old.secure, ca=self.authority.file)

    def no_way_back(self) -> None:
        """A server without TLS is not sent a password."""
        plain = Slapd(self.folder / "plain")
        self.at_the_end.callback(plain.stop)
        plain.add(ENTRIES)
        same(log_in(("ann", "secret"), url=plain.plain), [ANN_IN])
        no_answer("StartTLS", url=plain.plain, start_tls="true")
        no_answer("TLS", url=plain.plain.replace("ldap:", "ldaps:"))

    # -- failures -----------------------------------------------------------------

    def second_server(self) -> None:
        """The first says nothing: only one login waits for it."""
        with Silent() as silent:
            same(log_in(("ann", "secret"), ("ann", "secret"), timeout=4000,
                        url=f"{silent.url} {self.directory.plain}"), [ANN_IN] * 2)
            same(silent.connections(), 1)

    def endless_answer(self) -> None:
        with Dripping() as dripping:
            no_answer("timed out waiting for a response", url=dripping.url, timeout=300)

    def cut_off(self) -> None:
        """libldap would go on with a new connection, without TLS."""
        port = int(self.directory.plain.rpartition(":")[2])
        with Cutting(port) as cutting:
            no_answer("failed", url=cutting.url)
            same(cutting.more_connections(), 0)

    def service_account(self) -> None:
        no_answer("core.auth.ldap.userDn", url=self.directory.plain, password="other")

    def referrals(self) -> None:
        with Silent() as elsewhere:
            self.directory.add(entry(
                f"ou=away,{BASE}", "referral", "objectClass: extensibleObject",
                f"ref: {elsewhere.url}/ou=away,{BASE}"))
            no_answer("partial.result", url=self.directory.plain, basedc=BASE)
            same(self._log_in(("ann", "secret"), basedc=BASE,
                              ignore__partial__result__exception="true"), [ANN_IN])
            no_answer("Referral", url=self.directory.plain, basedc=f"ou=away,{BASE}")
            same(elsewhere.connections(), 0)

    def server_down(self) -> None:
        self.directory.stop()
        no_answer("Connection refused", url=self.directory.plain)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", help="a regular expression for the names of checks")
    only = re.compile(parser.parse_args().only or "")
    passed = failed = 0
    with (tempfile.TemporaryDirectory(prefix="muster-ldap-") as folder,
          ExitStack() as at_the_end):
        suite = Suite(Path(folder), at_the_end)
        nodes = Nodes(Path(folder), at_the_end, ENTRIES)
        checks: tuple[Callable[[], None], ...] = (
            suite.passwords, suite.filters, suite.several_matches, suite.names, suite.groups,
            suite.tls, suite.wrong_certificates, suite.old_tls, suite.no_way_back,
            suite.second_server, suite.endless_answer, suite.cut_off, suite.service_account,
            suite.referrals, suite.server_down, nodes.first_log_in, nodes.roles, nodes.requests,
            nodes.directory_away, nodes.only_an_outage_opens_the_breaker, nodes.wrong_settings)
        for check in checks:
            if not only.search(check.__name__):
                continue
            begun, problem = time.monotonic(), ""
            try:
                check()
            except (AssertionError, OSError, subprocess.TimeoutExpired) as failure:
                problem = str(failure) or repr(failure)
            passed, failed = passed + (not problem), failed + bool(problem)
            print(f"{'FAIL' if problem else 'ok'}: {check.__name__} "
                  f"({time.monotonic() - begun:.1f} s) {problem}".rstrip(), flush=True)
    print(f"{passed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
