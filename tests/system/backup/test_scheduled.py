"""Encrypted archives, the account that can only make them, their age, and the timer's script."""

import json
import uuid

from harness.support.assertions import wait_equal
from harness.support.cluster import Cluster
from harness.support.commands import attempt, run
from harness.support.consul_api import Api
from harness.support.server import ROOT
from system.backup.archives import crc32c, framed
from system.backup.shell import MAX_WAIT_S, MUSTERD, Node, Shell

SCRIPT = ROOT / "deploy/helm/muster/files/backup.sh"
ENCRYPTED_FIRST_LINE = b"muster archive 2\n"
# The content spans several parts.
SECRET = "a secret text " * 100_000


def warning_codes(node: Node) -> list[str]:
    figures = Api(node.port).get("/muster/v1/cluster/status")["figures"]
    return [warning["code"] for member in figures for warning in member["warnings"]]


def frames_of(archive: bytes) -> list[bytes]:
    rest, frames = archive.removeprefix(ENCRYPTED_FIRST_LINE), []
    while length := int.from_bytes(rest[:4]):
        frames.append(rest[8:8 + length])
        rest = rest[12 + length:]
    return frames


def test_backup_account_gets_only_ciphertext(shell: Shell) -> None:
    public_key = shell.does("backup-key", "key").strip()
    assert shell.does("backup-key", "key").strip() == public_key
    assert (shell.folder / "key").stat().st_mode & 0o777 == 0o600
    node = shell.node("--core.auth.console.enabled=true", "--consul.acl.enabled=true",
                      f"--consul.acl.tokens.initial-management={uuid.uuid4()}").start()
    shell.environment["MUSTER_ADDR"] = node.address
    assert node.publish("first", SECRET) and node.publish("second", "another secret text")
    administrator = shell.does("user", "add", "--first-admin")
    shell.does("login", typed=administrator)
    passwords = {}
    for name, resource in (("backup", "console/backup"), ("wildcard", "*")):
        passwords[name] = shell.does("user", "add", name)
        shell.does("role", "add", name, "--user", name)
        shell.does("permission", "add", "--role", name, "--resource", resource, "--action", "rw")
    assert "musterctl administrator" in shell.tries("role", "add", "ROLE_ADMIN", "--user",
                                                    "backup").stderr
    assert "administrator remove nacos" in shell.tries("user", "remove", "nacos").stderr
    assert "reserved for administrators" in shell.tries(
        "permission", "add", "--role", "wildcard", "--resource", "console/*", "--action",
        "rw").stderr
    shell.does("login", "--user", "backup", typed=passwords["backup"])
    shell.fails("backup", "a", says="set backup.public-key")

    node.args.append(f"--backup.public-key={public_key}")
    node.restart()
    summary = shell.does("backup", "a")
    assert summary.endswith(f"encrypted for {public_key}\n")
    assert shell.does("verify", "a") == shell.does("verify", "a", "--key-file", "key") == summary
    assert b"secret text" not in (shell.folder / "a").read_bytes()
    for words in (("user", "list"), ("policy", "list"), ("resume",),
                  ("api", "GET", "/muster/v1/debug/members")):
        assert "403" in shell.tries(*words).stderr, words
    shell.fails("api", "GET", "/muster/v1/backup/rows?backup=1&partition=0&part=0",
                says="supports encrypted archives")
    shell.does("login", "--user", "wildcard", typed=passwords["wildcard"])
    shell.fails("backup", "b", says="403")

    shell.does("backup-key", "other")
    restore = ("restore", "a", "--data", "new")
    shell.fails(*restore, says="pass the private key with --key-file")
    shell.fails(*restore, "--key-file", "other", says="but the key file belongs to")
    (shell.folder / "other").write_text(public_key)
    shell.fails(*restore, "--key-file", "other", says="has no X25519 private key")
    key_text = (shell.folder / "key").read_text()
    (shell.folder / "saved").write_text("key: " + key_text.replace("\n", " "))
    shell.does("verify", "a", "--key-file", "saved")
    (shell.folder / "saved").write_text("\n" + key_text, encoding="utf-16", newline="\r\n")
    shell.does(*restore, "--key-file", "saved")
    assert shell.node(data="new").start().config("first") == SECRET


def test_changed_encrypted_archives_are_refused(shell: Shell) -> None:
    run("openssl", "genpkey", "-algorithm", "X25519", "-out", shell.folder / "key")
    public_key = shell.does("backup-key", "key").strip()
    node = shell.node(f"--backup.public-key={public_key}", "--storage.partitions=1").start()
    shell.does("backup", "a", "--node", node.address)
    key, manifest, first, second = frames_of((shell.folder / "a").read_bytes())

    def write(*parts: bytes) -> None:
        frames = framed(key, manifest, *parts)[1:]
        (shell.folder / "a").write_bytes(ENCRYPTED_FIRST_LINE + b"".join(frames))

    for parts in ((first,), (second, first), (first, second[:-1]), (first, second[:20])):
        write(*parts)
        shell.fails("verify", "a", says="rows are missing")
    changed = second[:-9] + bytes([second[-9] ^ 1])
    write(first, changed + crc32c(changed).to_bytes(8))
    shell.does("verify", "a")
    shell.fails("restore", "a", "--data", "new", "--key-file", "key", says="cannot be decrypted")
    write(first, second)
    shell.does("verify", "a", "--key-file", "key")


def test_a_wrong_public_key_stops_the_start(shell: Shell) -> None:
    key = shell.does("backup-key", "key").strip()
    mistyped = key[:20] + ("B" if key[20] == "A" else "A") + key[21:]
    for text in (mistyped, key[:-1], key.removeprefix("x25519-"), "/etc/muster/backup.key"):
        done = attempt(MUSTERD, "--check-config", f"--backup.public-key={text}", code=2)
        assert "musterctl backup-key" in done.stderr
    pasted = "-----BEGIN PRIVATE KEY----- c2VjcmV0 -----END PRIVATE KEY-----"
    done = attempt(MUSTERD, "--check-config", f"--backup.public-key={pasted}", code=2)
    assert "musterctl backup-key" in done.stderr and "c2VjcmV0" not in done.stdout + done.stderr


def test_members_agree_on_the_key_and_the_age(shell: Shell) -> None:
    encryption = f"--backup.public-key={shell.does('backup-key', 'key').strip()}"
    nodes = [shell.node("--backup.max-age=3600", "--storage.partitions=2") for _ in range(2)]
    first, second = nodes
    first.args.append(encryption)
    Cluster(nodes).start()
    wait_equal(lambda: warning_codes(first).count("backup_overdue"), 2)
    for node in nodes:
        shell.fails("backup", "a", "--node", node.address, says=f"{second.address} has none")
    second.args.append(encryption)
    second.restart()
    assert "backup_overdue" in warning_codes(first)
    shell.does("backup", "a", "--node", second.address)
    wait_equal(lambda: warning_codes(first).count("backup_overdue"), 0)
    shell.does("verify", "a", "--key-file", "key")
    second.args[second.args.index("--backup.max-age=3600")] = "--backup.max-age=1"
    second.restart()
    wait_equal(lambda: warning_codes(first).count("backup_overdue"), 1)
    assert "the last good backup was made at" in shell.tries("status", "--node",
                                                             first.address).stdout


def test_without_the_setting_a_backup_writes_nothing(shell: Shell) -> None:
    node = shell.node().start()
    shell.does("backup", "a", "--node", node.address)
    assert json.loads(Api(node.port).call("PUT", "/muster/v1/backup/last").text) == {
        "changed": False}
    assert "backup_overdue" not in warning_codes(node)


def test_script_deletes_old_archives_only_after_a_good_one(shell: Shell) -> None:
    folder = shell.folder / "my archives"
    folder.mkdir()
    old_names = [f"muster-2020010{day}T020000Z.archive" for day in (1, 2, 3)]
    for name in (*old_names, "manual.archive", f"{old_names[0]}.partial-abcdef"):
        (folder / name).touch()
    node = shell.node()

    def run_script(keep: str, key_file: str = "") -> int:
        return attempt("sh", SCRIPT, timeout_s=MAX_WAIT_S, env={
            "PATH": f"{MUSTERD.parent}:/usr/bin", "HOME": str(shell.folder), "KEEP": keep,
            "ARCHIVES": str(folder), "PASSWORD_FILE": "/dev/null",
            "MUSTER_ADDR": node.address, "BACKUP_KEY_FILE": key_file}).returncode

    def names() -> list[str]:
        return sorted(path.name for path in folder.iterdir())

    node.args.append("--apollo.admin-token=unknown to the script")
    node.start()
    assert [run_script(keep) for keep in ("1", "0", "", "seven")] == [1, 2, 2, 2]
    assert names() == ["manual.archive", *old_names]
    node.args[-1] = f"--backup.public-key={shell.does('backup-key', 'key').strip()}"
    node.restart()
    shell.does("backup-key", "other")
    assert run_script("1", str(shell.folder / "other")) == 1
    *earlier_names, unchecked_name = names()
    assert earlier_names == ["manual.archive", *old_names]
    shell.does("verify", str(folder / unchecked_name), "--key-file", "key")
    (folder / unchecked_name).unlink()
    future_names = [f"muster-2999010{day}T020000Z.archive" for day in (1, 2)]
    for name in future_names:
        (folder / name).touch()
    assert run_script("2", str(shell.folder / "key")) == 0
    kept = names()
    new_name = kept.pop(2)
    assert kept == ["manual.archive", old_names[-1], *future_names]
    shell.does("verify", str(folder / new_name))
