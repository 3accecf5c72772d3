"""The methods and messages of gRPC services and of GraphQL, as lines of a list of interfaces."""

import re
from collections.abc import Iterator
from pathlib import Path

PROTOS = Path(__file__).resolve().parents[3] / "proto/doors"
STATEMENT = re.compile(r"\s*([^;{}]*?)\s*([;{}])")


def proto_lines(text: str) -> Iterator[str]:
    """`rpc` for each method, `field` for each field of a message and each value of an enum."""
    scope: list[str] = []
    for statement, end in STATEMENT.findall(re.sub(r"//.*", "", text)):
        words, inside = statement.split(), ".".join(filter(None, scope))
        if end == "{":
            scope.append("" if words[0] == "oneof" else words[1])
        elif end == "}":
            scope.pop()
        elif words[0] == "package":
            scope.append(words[1])
        elif words[0] == "rpc":
            yield f"rpc {inside}/" + " ".join(words[1:]).replace("(", " (", 1)
        elif words[0] not in ("syntax", "option", "import", "reserved"):
            yield f"field {inside} {' '.join(words)}"


def grpc_lines() -> list[str]:
    return [line for file in sorted(PROTOS.glob("*.proto"))
            for line in proto_lines(file.read_text())]


def graphql_lines(schema: str) -> Iterator[str]:
    """One line for each field and enum value, and one for each argument."""
    text = re.sub(r'(?s)""".*?"""|"[^"\n]*"|#[^\n]*', "", schema)
    for name, body in re.findall(r"(?:type|input|enum) (\w+)[^{]*\{([^}]*)\}", text):
        for field, arguments, kind in re.findall(r"(\w+)(?:\(([^)]*)\))?(: [^\s,]+)?", body):
            yield f"graphql {name}.{field}{kind}"
            for argument in re.findall(r"\w+: [^\s,]+", arguments):
                yield f"graphql {name}.{field}({argument})"
