"""Logins by a real OpenLDAP server, and by servers that fail; see README.md."""

import tempfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from harness.support.assertions import same
from harness.support.commands import attempt
from harness.support.server import ROOT
from system.ldap.bad_servers import Cutting, Dripping, Silent
from system.ldap.certificates import Authority
from system.ldap.entries import ANN, ENTRIES, PEOPLE, entry
from system.ldap.slapd import BASE, MAX_WAIT_S, SERVICE, SERVICE_PASSWORD, Slapd, uses_gnutls

ANN_IN = ["ok", "LDAP_ann", ANN, ""]
REFUSED = ["unauthenticated", "unknown user or wrong password"]


def log_in(*users: tuple[str, str], **settings: object) -> list[list[str]]:
    """What each is answered. A double underscore in a setting's name is a dot."""
    values = {"basedc": PEOPLE, "userDn": SERVICE, "password": SERVICE_PASSWORD,
              "timeout": 1000 * MAX_WAIT_S, **settings}
    words = [f"--core.auth.ldap.{name.replace('__', '.')}={value}"
             for name, value in values.items()]
    with tempfile.TemporaryDirectory() as without_settings:
        done = attempt(ROOT / "build/release/ldap-login", *words, code=0, cwd=without_settings,
                       input="".join(f"{name}\t{password}\n" for name, password in users),
                       timeout_s=3 * MAX_WAIT_S)
    assert SERVICE_PASSWORD not in done.stdout + done.stderr, "a password is shown"
    return [line.split("\t") for line in done.stdout.splitlines()]


def no_answer(why: str, **settings: object) -> None:
    """Ann gets no details, and the operator gets the reason."""
    code, *text = log_in(("ann", "secret"), **settings)[0]
    assert code == "unavailable" and why in text[0], f"{code}: {text}"


def log_in_at(directory: Slapd, *users: tuple[str, str], **settings: object) -> list[list[str]]:
    return log_in(*users, url=directory.plain, **settings)


@pytest.fixture(scope="module")
def authority(folder: Path) -> Authority:
    return Authority(folder, "authority")


@pytest.fixture(scope="module")
def start_slapd(folder: Path, authority: Authority) -> Iterator[Callable[..., Slapd]]:
    """Starts empty servers with certificates from `authority`."""
    def start(name: str, alternative_name: str = "IP:127.0.0.1", days: int = 2,
              only_tls_1_1: bool = False) -> Slapd:
        certificate = authority.signs(name, alternative_name, days)
        server = Slapd(folder / f"with-{name}", certificate, only_tls_1_1)
        stack.callback(server.stop)
        return server

    with ExitStack() as stack:
        yield start


@pytest.fixture(scope="module")
def directory(start_slapd: Callable[..., Slapd]) -> Slapd:
    server = start_slapd("good")
    server.add(ENTRIES)
    return server


# -- users --------------------------------------------------------------------

def test_only_the_right_password_is_accepted(directory: Slapd) -> None:
    same(log_in_at(directory, ("ann", "secret"), ("ann", "Secret"), ("ann", ""), ("", "secret"),
                   ("nobody", "secret"), ("none", "secret"), ("locked", "secret")),
         [ANN_IN] + [REFUSED] * 6)


def test_filter_syntax_in_names_is_escaped(directory: Slapd) -> None:
    same(log_in_at(directory, *((name, "secret") for name in (
        "*", "an*", "*)(uid=*", "ann)(cn=*", "x)(|(uid=ann)", "\\61nn", "ann\\"))),
        [REFUSED] * 7)


def test_an_ambiguous_name_is_refused(directory: Slapd) -> None:
    same(log_in_at(directory, ("twin", "secret")), [REFUSED])
    same(log_in_at(directory, ("twin", "secret"), basedc=f"ou=more,{PEOPLE}")[0][:2],
         ["ok", "LDAP_twin"])


def test_names_are_normalized(directory: Slapd) -> None:
    """However it is typed, a user has one name."""
    typed = [(name, "Schlüssel") for name in ("Jörg Müller", "JÖRG MÜLLER", " jörg  müller ")]
    same([who[:2] for who in log_in_at(directory, *typed)], [["ok", "LDAP_Jörg Müller"]] * 3)
    same([who[:2] for who in log_in_at(directory, *typed, case__sensitive="false")],
         [["ok", "LDAP_jörg müller"]] * 3)


def test_groups_map_to_roles(directory: Slapd) -> None:
    roles = f"CN=ops team, {BASE}:ROLE_ADMIN;cn=others,{BASE}:reader"
    same(log_in_at(directory, ("ann", "secret"), ("Jörg Müller", "Schlüssel"), role_mapping=roles),
         [[*ANN_IN[:3], "ROLE_ADMIN "],
          ["ok", "LDAP_Jörg Müller", f"uid=Jörg Müller,{PEOPLE}", ""]])


# -- TLS ----------------------------------------------------------------------

def test_ldaps_and_starttls(directory: Slapd, authority: Authority) -> None:
    ca = authority.file
    same(log_in(("ann", "secret"), ("ann", "no"), url=directory.secure, ca=ca),
         [ANN_IN, REFUSED])
    same(log_in_at(directory, ("ann", "secret"), ("ann", "no"), start_tls="true", ca=ca),
         [ANN_IN, REFUSED])


def test_wrong_certificates(directory: Slapd, authority: Authority, folder: Path,
                            start_slapd: Callable[..., Slapd]) -> None:
    """By both ways to TLS."""
    other = Authority(folder, "other").file
    mine = authority.file
    wrong_name = start_slapd("wrong-name", "DNS:directory.example,IP:127.0.0.2")
    expired = start_slapd("expired", days=-1)
    for server, ca in ((directory, other), (directory, ""), (wrong_name, mine),
                       (expired, mine)):
        no_answer("certificate", url=server.secure, ca=ca)
        no_answer("certificate", url=server.plain, ca=ca, start_tls="true")


def test_tls_1_1_is_refused(authority: Authority, start_slapd: Callable[..., Slapd]) -> None:
    old = start_slapd("old", only_tls_1_1=True)
    # OpenSSL does not offer the old versions, so its handshake already fails.
    no_answer("does not support TLS 1.2" if uses_gnutls() else "protocol version",
              url=old.secure, ca=authority.file)


def test_no_fallback_to_plain_text(folder: Path, stack: ExitStack) -> None:
    """A server without TLS is not sent a password."""
    plain = Slapd(folder / "plain")
    stack.callback(plain.stop)
    plain.add(ENTRIES)
    same(log_in(("ann", "secret"), url=plain.plain), [ANN_IN])
    no_answer("StartTLS", url=plain.plain, start_tls="true")
    no_answer("TLS", url=plain.plain.replace("ldap:", "ldaps:"))


# -- failures -----------------------------------------------------------------

def test_failover_to_the_second_server(directory: Slapd) -> None:
    """The first says nothing: only one login waits for it."""
    with Silent() as silent:
        same(log_in(("ann", "secret"), ("ann", "secret"), timeout=4000,
                    url=f"{silent.url} {directory.plain}"), [ANN_IN] * 2)
        same(silent.connections(), 1)


def test_an_endless_response_times_out() -> None:
    with Dripping() as dripping:
        no_answer("timed out waiting for a response", url=dripping.url, timeout=300)


def test_a_lost_connection_is_not_reopened(directory: Slapd) -> None:
    """libldap would go on with a new connection, without TLS."""
    port = int(directory.plain.rpartition(":")[2])
    with Cutting(port) as cutting:
        no_answer("failed", url=cutting.url)
        same(cutting.more_connections(), 0)


def test_wrong_service_password_is_reported(directory: Slapd) -> None:
    no_answer("core.auth.ldap.userDn", url=directory.plain, password="other")


def test_referrals_are_not_followed(directory: Slapd) -> None:
    with Silent() as elsewhere:
        directory.add(entry(
            f"ou=away,{BASE}", "referral", "objectClass: extensibleObject",
            f"ref: {elsewhere.url}/ou=away,{BASE}"))
        no_answer("partial.result", url=directory.plain, basedc=BASE)
        same(log_in_at(directory, ("ann", "secret"), basedc=BASE,
                       ignore__partial__result__exception="true"), [ANN_IN])
        no_answer("Referral", url=directory.plain, basedc=f"ou=away,{BASE}")
        same(elsewhere.connections(), 0)


def test_server_down(directory: Slapd) -> None:
    directory.stop()
    no_answer("Connection refused", url=directory.plain)
