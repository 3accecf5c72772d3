"""Health checks of the type MYSQL."""


from harness.support.naming_admin import Operator
from harness.support.server import Server
from system.database.servers import MAX_WAIT_S, PASSWORD, mariadb

IS_PRIMARY = "show global variables where variable_name='read_only'"


def test_mariadb_is_probed() -> None:
    database = mariadb()
    cases = {"login": (True, PASSWORD, ""), "stranger": (False, "wrong", ""),
             "primary": (True, PASSWORD, IS_PRIMARY), "broken": (False, PASSWORD, "SELECT nothing"),
             "no-rows": (True, PASSWORD, "DO 1"), "many-rows": (True, PASSWORD, "SHOW VARIABLES"),
             "huge": (False, PASSWORD, "SELECT REPEAT('a', 100000)"),
             "slow": (False, PASSWORD, "SELECT SLEEP(20)")}
    with Server(name="probes", ready_s=MAX_WAIT_S) as node:
        by = Operator(node)
        by.hurry()
        by.switch("checkTimes", 1)
        for name, (healthy, password, statement) in cases.items():
            by.check_by(name, type="MYSQL", user="muster", pwd=password, cmd=statement)
            by.register(name, database.port, healthy=not healthy)
        for name, (healthy, *_) in cases.items():
            by.sees(name, healthy)
        with database.with_global("read_only", "ON"):
            by.sees("primary", False)
        assert node.stop(MAX_WAIT_S) == 0, node.log_tail()
