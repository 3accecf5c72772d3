"""PostgreSQL, MariaDB and MySQL from unpacked packages, on loopback; one of each for all checks."""

import atexit
import contextlib
import functools
import itertools
import json
import os
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from harness.support.checks import SkipError, from_conda
from harness.support.commands import run
from harness.support.server import ROOT, free_port, wait_until

MAX_WAIT_S = 90
UNPACKED = ROOT / "build/databases"
PASSWORD = "it's \\ s3cret@"
NUMBERS = itertools.count()


class Daemon:
    def __init__(self) -> None:
        self.folder = Path(tempfile.mkdtemp(prefix="muster-database-"))
        self.port = free_port()
        self.process: subprocess.Popen[bytes] | None = None
        libraries = [*UNPACKED.glob("usr/lib/*-gnu"), *UNPACKED.glob("lib/*-gnu")]
        self.env = {"PATH": os.environ["PATH"], "LC_ALL": "C.UTF-8", "PGPASSWORD": PASSWORD,
                    "LD_LIBRARY_PATH": ":".join(map(str, libraries))}
        atexit.register(self.close)

    def run(self, *command: object, text: str = "") -> str:
        return run(*command, input=text, env=self.env, cwd=self.folder, encoding="utf-8",
                   timeout_s=MAX_WAIT_S)

    def client(self, database: str) -> list[str]:
        raise NotImplementedError

    def sql(self, text: str, database: str = "") -> str:
        return self.run(*self.client(database), text=text)

    def launch(self, *command: object) -> None:
        """Again if it ends: what a killed server has left may take a moment to go."""
        log = self.folder / "log"

        def answers() -> bool:
            if not self.process or self.process.poll() is not None:
                with log.open("ab") as out:
                    self.process = subprocess.Popen(list(map(str, command)), env=self.env,
                                                    cwd=self.folder, stdout=out, stderr=out)
            try:
                return self.sql("SELECT 1").strip() == "1"
            except AssertionError:
                return False
        wait_until(answers, MAX_WAIT_S, lambda: log.read_text()[-2000:], 0.1)

    def start(self) -> None:
        raise NotImplementedError

    @contextlib.contextmanager
    def killed(self) -> Iterator[None]:
        self.signal_all(signal.SIGKILL)
        try:
            yield
        finally:
            self.start()

    @contextlib.contextmanager
    def frozen(self) -> Iterator[None]:
        self.signal_all(signal.SIGSTOP)
        try:
            yield
        finally:
            self.signal_all(signal.SIGCONT)

    def signal_all(self, number: int) -> None:
        """Its children are in process groups of their own."""
        if not self.process or self.process.poll() is not None:
            return
        self.process.send_signal(signal.SIGSTOP)
        for status in Path("/proc").glob("[0-9]*/status"):
            with contextlib.suppress(OSError):
                if f"\nPPid:\t{self.process.pid}\n" in status.read_text(errors="replace"):
                    os.kill(int(status.parent.name), number)
        self.process.send_signal(number)

    def close(self) -> None:
        if self.process:
            self.process.send_signal(signal.SIGQUIT)
            self.process.wait(MAX_WAIT_S)
        shutil.rmtree(self.folder)


class Postgres(Daemon):
    def __init__(self) -> None:
        super().__init__()
        # It refuses to run as root, and another user may not get into the source tree.
        ignored = shutil.ignore_patterns("bitcode", "man", "libLLVM*", "libz3*", "perl*")
        for part in [UNPACKED / "usr/lib/postgresql", UNPACKED / "usr/share/postgresql"]:
            shutil.copytree(part, self.folder / part.relative_to(UNPACKED), True, ignored)
        for libraries in filter(None, self.env["LD_LIBRARY_PATH"].split(":")):
            shutil.copytree(libraries, self.folder / "lib", True, ignored, dirs_exist_ok=True)
        self.env["LD_LIBRARY_PATH"] = str(self.folder / "lib")
        self.programs = next(self.folder.glob("usr/lib/postgresql/*/bin"))
        self.as_user = []
        if os.geteuid() == 0:
            shutil.chown(self.folder, "nobody")
            self.as_user = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"]
        (self.folder / "password").write_text(PASSWORD)
        self.run(*self.as_user, self.programs / "initdb", "-D", "data", "-U", "muster", "-A", "md5",
                 "--pwfile=password", "--no-sync")
        self.start()

    def start(self) -> None:
        self.launch(*self.as_user, self.programs / "postgres", "-D", "data", "-p", self.port,
                    "-h", "127.0.0.1", "-k", "", "-F", "-c", "jit=off")

    def client(self, database: str) -> list[str]:
        return [str(self.programs / "psql"), "-XAtq", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1",
                "-p", str(self.port), "-U", "muster", database or "postgres"]


class MysqlFamily(Daemon):
    """The user muster may read everything, and write to the databases of `Database`."""

    def __init__(self, server: Path, *options: str) -> None:
        super().__init__()
        self.options = ["--no-defaults", f"--datadir={self.folder}/data",
                        "--innodb-flush-method=nosync", "--innodb-buffer-pool-size=32M",
                        *(["--user=root"] if os.geteuid() == 0 else [])]
        self.command = [server, *self.options, f"--port={self.port}", "--skip-name-resolve",
                        "--bind-address=127.0.0.1", f"--socket={self.folder}/socket",
                        "--character-set-server=utf8mb4", "--max-allowed-packet=1M", *options]

    def start(self) -> None:
        self.launch(*self.command)

    def add_user(self) -> None:
        quoted = PASSWORD.replace("\\", "\\\\").replace("'", "''")
        self.sql(f"CREATE USER muster@'127.0.0.1' IDENTIFIED BY '{quoted}';"
                 "GRANT SELECT ON *.* TO muster@'127.0.0.1';"
                 "GRANT SELECT, INSERT, UPDATE, DELETE, CREATE, INDEX ON `nacos%`.* "
                 "TO muster@'127.0.0.1'")

    def client(self, database: str) -> list[str]:
        return [str(UNPACKED / "usr/bin/mariadb"), "--no-defaults", "-Nn", "-u", "root",
                "--skip-ssl-verify-server-cert",
                f"--socket={self.folder}/socket", "--default-character-set=utf8mb4",
                database or "mysql"]

    @contextlib.contextmanager
    def with_global(self, name: str, value: str) -> Iterator[None]:
        self.sql(f"SET GLOBAL {name} = {value}")
        try:
            yield
        finally:
            self.sql(f"SET GLOBAL {name} = DEFAULT")


class MariaDb(MysqlFamily):
    def __init__(self, *server_options: str) -> None:
        usr = UNPACKED / "usr"
        own = [f"--basedir={usr}", "--innodb-log-file-size=8M"]
        # Since version 11.4, it makes itself a certificate if it has none.
        if not any(option.startswith("--ssl-cert") for option in server_options):
            own.append("--skip-ssl")
        super().__init__(usr / "sbin/mariadbd", *own, *server_options)
        self.run(usr / "bin/mariadb-install-db", *self.options, *own, "--force", "--skip-test-db",
                 "--auth-root-authentication-method=normal")
        self.start()
        self.add_user()


class MySql(MysqlFamily):
    def __init__(self) -> None:
        server = ROOT / "build/mysql/bin/mysqld"
        if not server.exists():
            raise SkipError(from_conda("MySQL"))
        own = ["--innodb-redo-log-capacity=8M", "--performance-schema=OFF", "--skip-log-bin"]
        super().__init__(server, *own, "--mysqlx=OFF")
        self.run(server, *self.options, *own, "--initialize-insecure")
        self.start()
        self.add_user()


postgres = functools.cache(Postgres)
mariadb = functools.cache(MariaDb)
mysql = functools.cache(MySql)


class Database:
    """A new one in that server, in which `script` has run."""

    def __init__(self, server: Daemon, script: str = "") -> None:
        self.server, self.name = server, f"nacos{next(NUMBERS)}"
        scheme = "postgresql" if isinstance(server, Postgres) else "mysql"
        self.url = f"jdbc:{scheme}://127.0.0.1:{server.port}/{self.name}?serverTimezone=GMT%2B8"
        self.settings = {"db.url.0": self.url, "db.user.0": "muster", "db.password.0": PASSWORD}
        if scheme == "mysql":
            self.settings["db.mysql.enabled"] = "true"
        server.sql(f"CREATE DATABASE {self.name}")
        self.sql(script)

    def sql(self, text: str) -> str:
        return self.server.sql(text, self.name)

    def import_blocked(self) -> contextlib.AbstractContextManager[Callable[[], None]]:
        """A lock stops the import at its last table."""
        return self.locked("BEGIN; LOCK his_config_info" if isinstance(self.server, Postgres)
                           else "LOCK TABLES his_config_info WRITE")

    @contextlib.contextmanager
    def locked(self, lock: str) -> Iterator[Callable[[], None]]:
        """Takes a lock with these statements. Yields the function that releases it."""
        with subprocess.Popen(self.server.client(self.name), env=self.server.env, text=True,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
            assert holder.stdin and holder.stdout
            print(f"{lock}; SELECT 1;", file=holder.stdin, flush=True)
            assert holder.stdout.readline() == "1\n"
            yield holder.stdin.close

    def rows(self, query: str) -> list[tuple[Any, ...]]:
        """MySQL's values are texts, with the escapes of its client."""
        if not isinstance(self.server, Postgres):
            return [tuple(line.split("\t")) for line in self.sql(query).splitlines()]
        lines = self.sql(f"SELECT row_to_json(t) FROM ({query}) t").splitlines()
        return [tuple(json.loads(line).values()) for line in lines]
