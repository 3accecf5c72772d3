"""The manual's endpoint tables, made from `musterd --list-interfaces` and states/API.txt.

A line of such a file is

    METHODS NAME [= STATE[: NOTE]]

METHODS is a comma-separated list of HTTP methods, `*` for any of them, or `grpc`. In NAME, `(a|b)`
stands for each alternative and `*` for any text. An endpoint without a state is `supported`.
"""

import dataclasses
import itertools
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from pathlib import Path

from harness.interfaces import schemas
from harness.interfaces.markup import code, table

STATES = Path(__file__).with_name("states")
IS_SERVED = {"supported": True, "partial": True, "stored only": True, "rejected": True,
             "not served": False, "server push": False}
GRPC = "grpc"
OPEN_API = "/openapi/v1"


@dataclasses.dataclass(frozen=True, order=True)
class Endpoint:
    # A path, a gRPC method or a Nacos request type.
    name: str
    method: str

    def matches(self, pattern: Endpoint) -> bool:
        return pattern.method in (self.method, "*") and fnmatchcase(self.name, pattern.name)


@dataclasses.dataclass(frozen=True)
class Status:
    state: str = "supported"
    note: str = ""


Statuses = dict[Endpoint, Status]


def declared(api: str) -> Iterator[tuple[Endpoint, Status]]:
    for line in (STATES / f"{api}.txt").read_text().splitlines():
        if not line or line.startswith("#"):
            continue
        request, _, status = line.partition(" = ")
        state, _, note = status.partition(": ")
        methods, pattern = request.split()
        choices = [part.split("|") for part in re.split(r"[()]", pattern)]
        for method, *parts in itertools.product(methods.split(","), *choices):
            yield Endpoint("".join(parts), method), Status(state or "supported", note)


def statuses(api: str, served: Iterable[Endpoint]) -> Statuses:
    """The served endpoints and the missing ones. Fails if the file contradicts the server."""
    result = dict.fromkeys(served, Status())
    missing, errors = {}, []
    for pattern, status in declared(api):
        where = f"states/{api}.txt: {pattern.method} {pattern.name}"
        matching = [each for each in result if each.matches(pattern)]
        if status.state not in IS_SERVED:
            errors.append(f'{where} has the unknown state "{status.state}"')
        elif bool(matching) != IS_SERVED[status.state]:
            errors.append(f'{where} has the state "{status.state}", but the server '
                          f"{'serves' if matching else 'does not serve'} it")
        elif matching:
            result |= dict.fromkeys(matching, status)
        else:
            missing[pattern] = status
    assert not errors, "; ".join(errors)
    return result | missing


def routes(listed: Sequence[str], api: str) -> dict[Endpoint, list[str]]:
    """The HTTP routes of an API, each with the tab-separated columns that follow it."""
    result = {}
    for line in listed:
        route, *columns = line.split("\t")
        match route.split():
            case [kind, method, path] if kind == api and path.startswith("/"):
                result[Endpoint(path.replace("...}", "}"), method)] = columns
    return result


def grpc_methods(listed: Sequence[str], api: str, proto: str) -> list[Endpoint]:
    """Fails unless the server lists the methods of the schema. It may omit their package."""
    lines = schemas.proto_lines((schemas.PROTOS / proto).read_text())
    defined = [line.split()[1] for line in lines if line.startswith("rpc ")]
    served = [line.split()[2] for line in listed if line.startswith(f"{api} gRPC ")]
    in_schema, in_list = ({name.rpartition(".")[2] for name in each} for each in (defined, served))
    assert in_schema == in_list, f"{proto} and --list-interfaces differ in {in_schema ^ in_list}"
    return [Endpoint(name, GRPC) for name in defined]


def http_table(rows: Statuses, prefix: str = "",
               extra: Mapping[str, Callable[[Endpoint], str]] | None = None) -> str:
    """Methods of one path share a row if all their other cells are equal."""
    columns = extra or {}
    methods: dict[tuple[str, ...], list[str]] = {}
    for each, status in sorted(rows.items()):
        if each.method != GRPC:
            cells = (code(each.name.removeprefix(prefix)),
                     *(cell(each) for cell in columns.values()), status.state, status.note)
            methods.setdefault(cells, []).append(each.method.replace("*", "all"))
    return table(["Path", "Methods", *columns, "State", "Notes"],
                 [[path, ", ".join(names), *rest] for (path, *rest), names in methods.items()])


def http_and_grpc(rows: Statuses, grpc_column: str) -> str:
    grpc = [[code(each.name), status.state, status.note]
            for each, status in sorted(rows.items()) if each.method == GRPC]
    return (f"## HTTP\n\n{http_table(rows)}\n"
            f"## gRPC\n\n{table([grpc_column, 'State', 'Notes'], grpc)}")


def nacos(listed: Sequence[str]) -> str:
    served = [Endpoint(each.name.removeprefix("/nacos"), each.method)
              for each in routes(listed, "http") if each.name.startswith(("/nacos/", "/v0"))]
    served += [Endpoint(line.split()[1], GRPC) for line in listed if line.startswith("grpc ")]
    return http_and_grpc(statuses("nacos", served), "Request type")


def consul(listed: Sequence[str]) -> str:
    served = routes(listed, "consul")
    rows = statuses("consul", served)
    unexplained = [f"{each.method} {each.name} ({remark})"
                   for each, (_, _, remark) in served.items() if remark and not rows[each].note]
    assert not unexplained, f"states/consul.txt needs a note for {', '.join(unexplained)}"
    return http_table(rows, extra={"ACL": lambda each: code(served[each][0]),
                                   "Blocking": lambda each: served[each][1]})


def apollo(listed: Sequence[str]) -> str:
    served = routes(listed, "apollo")
    # The page's introduction describes these two kinds of aliases.
    rows = statuses("apollo", [
        each for each in served
        if (plain := each.name.removeprefix("/envs/{env}").replace("//", "/")) == each.name
        or Endpoint(plain, each.method) not in served])
    client = {each: status for each, status in rows.items() if not each.name.startswith(OPEN_API)}
    open_api = {each: status for each, status in rows.items() if each not in client}
    return (f"## Client API\n\n{http_table(client)}\n"
            f"## Open API\n\nThese paths start with `{OPEN_API}`.\n\n"
            f"{http_table(open_api, OPEN_API)}")


def conflux(listed: Sequence[str]) -> str:
    served = [*routes(listed, "conflux"), *grpc_methods(listed, "conflux", "conflux_v1.proto")]
    return http_and_grpc(statuses("conflux", served), "Method")


def memquorum(listed: Sequence[str]) -> str:
    served = [*routes(listed, "memquorum"), *grpc_methods(listed, "memquorum", "memquorum.proto")]
    return http_and_grpc(statuses("memquorum", served), "Method")
