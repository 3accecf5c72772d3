"""musterctl's login and accounts, with real nodes: what it prints, keeps and refuses."""

import json
import os
import pty
import tempfile
import termios
from contextlib import ExitStack

from harness.support.commands import spawned
from harness.support.http_client import fetch
from harness.support.server import Server, wait_until
from system.operations.command_line import (
    ACCOUNTS,
    MUSTERCTL,
    Operator,
    ctl,
    operator,
)

SAID_S = 60


def publishes(node: Server, namespace: str, user: str, password: str) -> int:
    """The status that a user's config is answered with."""
    form = {"dataId": "key", "group": "shop", "content": "x", "tenant": namespace,
            "username": user, "password": password}
    return fetch("POST", node.url("/v1/cs/configs"), form=form).status


def test_account_setup_and_removal() -> None:
    """As the manual has it: administrator, accounts on, login, a client's user; and back."""
    with operator() as at:
        at.fails("login", typed="any", says="authentication disabled")
        admin = at.does("user", "add", "--first-admin").removesuffix("\n")
        at.fails("user", "add", "--first-admin", says="an administrator already exists")
        at.node.args.append(ACCOUNTS)
        at.node.restart()
        advice = f"musterctl login --node {at.node.address}"
        for words in (("user", "list"), ("member", "list")):
            at.fails(*words, says=advice)
        at.fails("login", typed="wrong\n", says="403: wrong user name or password")
        assert not at.files()
        at.does("login", typed=f"{admin}\r\n")
        assert at.does("member", "list").splitlines()[1].startswith(at.node.address)

        shop = at.does("user", "add", "shop").removesuffix("\n")
        at.does("role", "add", "buyer", "--user", "shop")
        at.does("permission", "add", "--role", "buyer", "--resource", "public:*:*",
                "--action", "rw")
        assert at.does("role", "list", "--role", "buyer") == (
            "role   username\nbuyer  shop\n")
        assert at.does("permission", "list") == (
            "role   resource    action\nbuyer  public:*:*  rw\n")
        assert json.loads(at.does("permission", "list", "--output", "json")) == [
            {"role": "buyer", "resource": "public:*:*", "action": "rw"}]
        assert publishes(at.node, "", "shop", shop) == 200
        assert publishes(at.node, "other", "shop", shop) == 403
        at.fails("user", "add", "shop", says="user 'shop' already exists")

        at.does("permission", "remove", "--role", "buyer", "--resource", "public:*:*",
                "--action", "rw")
        assert publishes(at.node, "", "shop", shop) == 403
        at.does("role", "remove", "buyer", "--user", "shop")
        at.does("user", "remove", "shop")
        assert json.loads(at.does("user", "list", "--output", "json")) == [{"username": "nacos"}]
        assert at.does("logout").endswith("done\n") and not at.files()
        at.fails("user", "list", says=advice)


def test_misspelt_names_are_not_removed() -> None:
    """The API would say that it is done; what was meant would still count."""
    with operator() as at:
        at.does("user", "add", "shop")
        at.does("role", "add", "buyer", "--user", "shop")
        right = ("--role", "buyer", "--resource", "public:*:*", "--action")
        at.does("permission", "add", *right, "rw")
        at.fails("user", "remove", "shp", says="user 'shp' does not exist")
        at.fails("role", "remove", "buyer", "--user", "shp", says="'shp' does not have")
        at.fails("role", "remove", "byer", "--all", says="role 'byer' does not exist")
        at.fails("permission", "remove", *right, "r", says="no permission 'r'")
        at.does("role", "remove", "buyer", "--user", "shop")
        assert at.does("role", "list") == "role  username\n"
        at.does("role", "remove", "buyer", "--all")
        assert at.does("permission", "list") == "role  resource  action\n"


def test_lists_are_paginated_and_escaped() -> None:
    """A list longer than a page; names that would clear the screen, and wide ones."""
    with operator() as at:
        name = "订单\x1b[2J"
        at.does("user", "add", name)
        wanted = [f"role-{number:03}" for number in range(450)]
        for role in wanted:
            fetch("POST", at.node.url("/v3/auth/role"), form={"username": name, "role": role}).ok()
        rows = json.loads(at.does("role", "list", "--output", "json"))
        assert [(row["role"], row["username"]) for row in rows] == [
            (role, name) for role in wanted]
        for output in ("table", "json"):
            shown = at.does("user", "list", "--output", output)
            assert "订单\\u001b[2J" in shown and "\x1b" not in shown, shown


def test_tokens_expire_and_are_revoked() -> None:
    """After their time, and with the password they were made for, but not for whoever sets it."""
    with operator(ACCOUNTS) as at:
        first, second = "first-Password", "second-Password"
        at.does("user", "add", "--first-admin", "--ask-password", typed=first)
        at.does("login", typed=first)
        [file] = at.files()
        assert file.stat().st_mode & 0o777 == 0o600, file
        assert file.parent == at.home / ".config/muster"
        token = json.loads(file.read_text())["accessToken"]
        for folder, kept in ((at.home / "other", "other/muster"), ("relative", ".config/muster")):
            at.does("login", typed=first, XDG_CONFIG_HOME=str(folder))
            assert (at.home / kept / file.name).exists(), folder
        at.does("user", "list", MUSTER_TOKEN=token)

        at.fails("user", "password", "nacos", typed="short", says="characters")
        at.does("user", "password", "nacos", typed=f"{second}\n")
        at.does("user", "list")
        at.fails("user", "list", says="unset it and log in again", MUSTER_TOKEN=token)
        at.fails("login", typed=first, says="403")
        at.does("user", "list")

        at.node.args.append("--core.auth.plugin.nacos.token.expire.seconds=1")
        at.node.restart()
        at.does("login", typed=second)
        wait_until(lambda: at.tries("user", "list").returncode == 1, SAID_S, "the token ends", 0.2)
        at.fails("user", "list", says="log in again: musterctl login")


def test_a_tls_login_keeps_using_tls() -> None:
    """The CAs are named once; nothing goes there in plain text unless that is asked for."""
    password = "some-Password"
    with tempfile.TemporaryDirectory(prefix="muster-certs-") as certs:
        for folder in ("own", "other"):
            ctl(f"tls init --dir '{certs}/{folder}' --node 127.0.0.1")
        with operator(ACCOUNTS, f"--tls.cert=file:{certs}/own/127.0.0.1.crt",
                      f"--tls.key=file:{certs}/own/127.0.0.1.key") as at:
            at.does("user", "add", "--first-admin", "--ask-password", typed=password)
            at.fails("login", "--ca", f"{certs}/other/ca.crt", typed=password,
                     says="certificate")
            at.fails("login", "--ca", f"{certs}/none", typed=password, says="--ca")
            at.fails("user", "list", "--ca", f"{certs}/own/ca.crt",
                     says=f"login --node https://{at.node.address} --ca {certs}/own/ca.crt")
            at.does("login", "--ca", f"{certs}/own/ca.crt", typed=password)
            at.node.stop()
            at.node.args.append("--tls.compatibility=false")
            at.node.start(wait=False)
            wait_until(lambda: at.tries("user", "list").returncode == 0, SAID_S,
                       "the node takes the login by TLS")
            at.does("member", "list")
            at.scheme = "http://"
            at.fails("user", "list", says="https://")


def read_terminal(terminal: int, until: str = "") -> str:
    """What is shown there up to these words, else until the program has ended."""
    shown = ""
    while not until or until not in shown:
        try:
            got = os.read(terminal, 1000)
        except OSError:  # nobody has it open any more
            got = b""
        if not got:
            break
        shown += got.decode()
    assert until in shown, shown
    return shown


def at_terminal(at: Operator, *words: str, typed: tuple[str, ...]) -> tuple[int, str]:
    """Types an answer to each question; exit code, and all that was shown."""
    pid, terminal = pty.fork()
    if pid == 0:
        os.execve(MUSTERCTL, at.command(*words), at.environment)
    shown = ""
    for each in typed:
        shown += read_terminal(terminal, ": ")
        os.write(terminal, each.encode())
    shown += read_terminal(terminal)
    os.close(terminal)
    _, status = os.waitpid(pid, 0)
    return os.waitstatus_to_exitcode(status), shown


def test_passwords_are_not_shown() -> None:
    """At a terminal: typed without an echo, a new one twice."""
    password = "typed-Password"
    with operator(ACCOUNTS) as at:
        first = ("user", "add", "--first-admin", "--ask-password")
        code, shown = at_terminal(at, *first, typed=(f"{password}\n", "other\n"))
        assert code == 1 and "nothing was changed" in shown, shown
        code, shown = at_terminal(at, *first, typed=(f"{password}\n", f"{password}\n"))
        assert code == 0 and password not in shown, shown
        code, shown = at_terminal(at, "login", typed=(f"{password}\n",))
        assert code == 0 and "nacos is logged in" in shown and password not in shown, shown


def test_an_interrupted_prompt_restores_the_terminal(stack: ExitStack) -> None:
    # The terminal stays, as a shell's does.
    terminal, screen = pty.openpty()
    stack.callback(os.close, terminal)
    stack.callback(os.close, screen)

    def echoes() -> bool:
        return bool(termios.tcgetattr(screen)[3] & termios.ECHO)

    with (operator(ACCOUNTS) as at,
          spawned(at.command("login"), env=at.environment, stdin=screen, stdout=screen,
                  stderr=screen, start_new_session=True) as asking):
        read_terminal(terminal, "Password for nacos")
        assert not echoes()
        asking.terminate()
        assert asking.wait(SAID_S) == -15
        assert echoes()
