"""What every SDK must show at a server with accounts: one list of cases for all of them.

A case is a function of a `Desk` that raises on failure. What is refused afterwards, too, it
leaves to `Desk.at_the_end`, which checks it again after all other cases.
"""

import itertools
import math
import time
from collections.abc import Callable, Iterable
from functools import partial

import pytest

from harness.support.server import Server, wait_until

from .accounts import EVERYTHING, READING, Admin, RefusedError, SignedIn, User, ask, log_in
from .adapter import Adapter, SdkError
from .context import GROUP, LIST_DEADLINE_S, Context, expect, expect_equal, instance, refused
from .restart import Lists
from .scenarios import publish_get_remove, subscribe

# What the server promises for changes of accounts.
COUNTS_S = 5
# SDKs look at their listeners and subscriptions each 5 s, and try again after that.
HEARD_S = 28
# The Java SDKs log in again a minute after the last time at the earliest if a call was refused
# before.
LOG_IN_S = 100
PAUSE_S = 0.25
OTHER_NAMESPACE = "other"
# What the SDKs say of the server's refusal.
CAUSES = ("403", "authorization failed", "token expired", "Insufficient privilege",
          "get access token failed")


class Desk:
    """One SDK at nodes with accounts: its users, and clients that log in as them."""

    _numbers = itertools.count(1)

    def __init__(self, sdk: str, adapter: Adapter, nodes: list[Server], admin: Admin,
                 case: str, at_the_end: Callable[[Callable[[], None]], object]) -> None:
        self.sdk, self.admin, self.nodes = sdk, admin, nodes
        self._adapter, self.case = adapter, case
        self.at_the_end = at_the_end

    def add_user(self, *permissions: tuple[str, str]) -> User:
        """The nodes then remember the password. Otherwise an SDK's login would queue behind all
        other password hashes, and some SDKs give it a fixed 3 s."""
        user = self.admin.add(User(f"{self.sdk}-{self.case}-{next(self._numbers)}"), *permissions)
        for node in self.nodes:
            takes_effect(partial(logs_in, node, user), f"{node.name} knows the user")
        return user

    def client(self, user: User, password: str = "", namespace: str = "",
               nodes: Iterable[Server] = ()) -> Context:
        """Its proof over HTTP is the administrator's."""
        shown = User(user.name, password or user.password)
        addresses = ",".join(node.address for node in nodes or self.nodes)
        adapter = SignedIn(self._adapter, shown, addresses, namespace)
        return Context(self.sdk, adapter, self.admin.server, self.case, self.admin.token)


def takes_effect(condition: Callable[[], bool], what: str) -> None:
    """Fails only if a call that begins after the promised time still sees the old state. A call
    that is merely slow proves nothing."""
    promised = time.monotonic() + COUNTS_S

    def holds() -> bool:
        is_due = time.monotonic() > promised
        held = condition()
        expect(held or not is_due, f"not within {COUNTS_S} s: {what}")
        return held

    wait_until(holds, math.inf, what, pause_s=0.1)


def logs_in(node: Server, user: User) -> bool:
    try:
        return bool(log_in(node, user))
    except RefusedError:
        return False


def expect_no_reading(c: Context, key: str, service: str) -> None:
    """Says why, and shows nothing."""
    with pytest.raises(SdkError, match="|".join(CAUSES)):
        c.get(key)
    expect_equal(c.hosts(service), [], "list without the permission")


def expect_no_writing(c: Context, key: str, service: str, ip: str = "10.9.9.9") -> None:
    """Is refused, and changes nothing."""
    content = c.http.content(key)
    expect(refused(lambda: c.publish(key, "not allowed")), "publish was accepted")
    expect(refused(lambda: c.adapter.call("register", service=service, group=GROUP,
                                          instance=instance(ip))), "register was accepted")
    expect_equal(c.http.content(key), content, "content after a refused publish")
    expect(ip not in {host["ip"] for host in c.http.hosts(service)}, f"{ip} is registered")


def reads(c: Context, key: str) -> bool:
    return c.get_or(None, key) is not None


def publishes(c: Context, key: str, content: str = "written") -> bool:
    return not refused(lambda: c.publish(key, content))


# -- one node --------------------------------------------------------------------


def right_password(d: Desk) -> None:
    c = d.client(d.add_user(EVERYTHING))
    publish_get_remove(c)
    subscribe(c)


def wrong_password(d: Desk) -> None:
    """Whoever has the right one gets in, here and elsewhere."""
    user = d.add_user(EVERYTHING)
    wrong = d.client(user, password="Wrong-1-password")
    key, service = wrong.name("config"), wrong.name("service")
    wrong.http.publish(key, "secret")
    expect_no_reading(wrong, key, service)
    expect_no_writing(wrong, key, service)
    log_in(d.admin.server, user)
    expect_equal(d.client(user).publish(key, "right"), True, "publish with the right password")


def read_only(d: Desk) -> None:
    user, owner = d.add_user(READING), d.client(d.add_user(EVERYTHING))
    c = d.client(user)
    key, service = c.name("config"), c.name("service")
    one = instance("10.9.0.1")
    c.listen(key, "listener")
    owner.publish(key, "to read")
    owner.register(service, one)
    c.await_heard(key, "to read", HEARD_S)
    expect_equal(c.get(key), "to read", "get")
    c.await_hosts(service, [one])
    c.subscribe(service, "subscriber")
    c.await_told(service, [one], LIST_DEADLINE_S)
    expect_no_writing(c, key, service)
    expect_no_reading(d.client(user, namespace=OTHER_NAMESPACE), key, service)


def permission_granted(d: Desk) -> None:
    """While the SDK runs, and was refused before."""
    user = d.add_user()
    c = d.client(user)
    key, service = c.name("config"), c.name("service")
    one = instance("10.9.1.1")
    c.http.publish(key, "to read")
    expect_no_reading(c, key, service)
    expect_no_writing(c, key, service)
    d.admin.grant(user, EVERYTHING)
    takes_effect(lambda: reads(c, key), "get is answered after the permission is given")
    takes_effect(lambda: publishes(c, key), "publish is accepted after the permission is given")
    takes_effect(lambda: not refused(lambda: c.register(service, one)),
                 "register is accepted after the permission is given")
    c.await_hosts(service, [one])


def taken(d: Desk, user: User, take: Callable[[], None]) -> None:
    """A witness with the same permission gets the pushes that the user no longer gets."""
    owner = d.client(d.add_user(EVERYTHING))
    loser, witness = d.client(user), d.client(d.add_user(READING))
    key, service = owner.name("config"), owner.name("service")
    stays, comes = instance("10.9.2.1"), instance("10.9.2.2")
    owner.register(service, stays)
    for each in (loser, witness):
        each.listen(key, "listener")
        each.subscribe(service, "subscriber")
    owner.publish(key, "before")
    for each in (loser, witness):
        each.await_heard(key, "before", HEARD_S)
        each.await_told(service, [stays], LIST_DEADLINE_S)
    take()
    takes_effect(lambda: not reads(loser, key), "get is refused")
    expect_no_reading(loser, key, service)
    owner.publish(key, "after")
    owner.register(service, comes, "other")
    witness.await_heard(key, "after", HEARD_S)
    witness.await_told(service, [stays, comes], HEARD_S)

    def hears_nothing() -> None:
        expect("after" not in loser.heard(key), f"{key} is pushed without the permission")
        pushed = [host["ip"] for hosts in loser.adapter.events(service) for host in hosts]
        # A UDP subscription lasts for 15 seconds after the last poll that was allowed.
        expect(comes["ip"] not in pushed or d.sdk == "java1.4",
               f"{service} is pushed without the permission")

    hears_nothing()
    d.at_the_end(hears_nothing)


def permission_taken(d: Desk) -> None:
    user = d.add_user(READING)
    taken(d, user, lambda: d.admin.revoke(user, READING))


def password_taken(d: Desk) -> None:
    user = d.add_user(READING)
    taken(d, user, lambda: d.admin.set_password(user, "Other-1-password"))


def token_expires(d: Desk) -> None:
    """At a server whose tokens last for seconds. Other users write what is heard."""
    user = d.add_user(EVERYTHING)
    c, owner = d.client(user), d.client(d.add_user(EVERYTHING))
    key, service = c.name("config"), c.name("service")
    mine, comes = instance("10.9.3.1"), instance("10.9.3.2")
    c.listen(key, "listener")
    # On a busy machine the first token can expire before these calls are made.
    wait_until(lambda: publishes(c, key, "before"), LOG_IN_S, "publish is accepted", PAUSE_S)
    c.await_heard(key, "before", LOG_IN_S)
    wait_until(lambda: not refused(lambda: c.register(service, mine)), LOG_IN_S,
               "register is accepted", PAUSE_S)
    c.subscribe(service, "main")
    c.await_told(service, [mine], LOG_IN_S)
    lists = Lists(c.http, service, mine["ip"])
    lists.start()
    # Later than all that the SDK has shown so far.
    last = str(log_in(d.admin.server, user)["accessToken"])
    wait_until(lambda: has_ended(d.admin.server, last), HEARD_S, "the token ends", PAUSE_S)
    wait_until(lambda: publishes(owner, key, "after"), LOG_IN_S,
               "a user with a new token publishes", PAUSE_S)
    wait_until(lambda: not refused(lambda: owner.register(service, comes)), LOG_IN_S,
               "a user with a new token registers", PAUSE_S)
    c.await_heard(key, "after", LOG_IN_S)
    c.await_told(service, [mine, comes], LOG_IN_S)
    wait_until(lambda: publishes(c, key, "last"), LOG_IN_S, "publish is accepted", PAUSE_S)
    c.await_heard(key, "last", LOG_IN_S)
    lists.stop()
    expect_equal(lists.wrong, [], f"lists without {mine['ip']}, or with two of it")


# -- three nodes -----------------------------------------------------------------


def same_everywhere(d: Desk) -> None:
    """A user made at one node, and one token, at each of them."""
    user = d.add_user(EVERYTHING)
    token = str(log_in(d.admin.server, user)["accessToken"])
    for number, node in enumerate(d.nodes, 1):
        c = d.client(user, nodes=[node])
        key, service = c.name(f"config-{number}"), c.name(f"service-{number}")
        one = instance(f"10.9.5.{number}")
        takes_effect(partial(publishes, c, key), f"{node.name} knows the user")
        c.register(service, one)
        c.await_hosts(service, [one])
        expect_equal(ask(node, "GET", "/v1/cs/configs", token, dataId=key, group=GROUP), "written",
                     f"content at {node.name} with a token of another node")


def has_ended(server: Server, token: str) -> bool:
    try:
        ask(server, "GET", "/v1/cs/configs", token, dataId="none", group=GROUP)
    except RefusedError as refusal:
        return refusal.status == 403
    return False
