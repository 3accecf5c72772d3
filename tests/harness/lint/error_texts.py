"""Finds code that decides by the text of an error instead of its code and reason."""

import re
from collections.abc import Iterator

from cpp_text import strip

SEARCH = r"(?:\.|->)\s*(?:starts_with|ends_with|contains|r?find)\s*\("
# A search in an error's message, or a comparison of it with a literal.
IN_MESSAGE = re.compile(rf'\bmessage(?:\(\))?\s*(?:{SEARCH}|[!=]=\s*")')
# A search for a phrase, which also finds a message under another name. A literal with an escape,
# such as a line break, is part of a file format.
PHRASE = re.compile(rf'{SEARCH}\s*"[^"\n\\]*[a-z] [a-z][^"\n\\]*"', re.IGNORECASE)

# The files that read texts which this version does not write, and whose texts they are.
FOREIGN_TEXTS = {
    "actors/support/accounts/ldap/configuration.cpp": "PEM",
    "actors/node/settings/load.cpp": "PEM",
    "actors/core/base/released_errors.cpp": "released versions of Muster",
    "protocols/apis/bridge/apollo/portal.cpp": "Apollo",
    "protocols/apis/bridge/remote/nacos_registry.cpp": "Nacos",
    "protocols/apis/bridge/verify/apollo.cpp": "Apollo",
    "protocols/apis/conflux/guards/token_renewal.cpp": "Vault",
    "protocols/base/validation/schema.cpp": "the JSON Schema validator",
    "protocols/apis/k8s/sync/task.cpp": "a user's filter for the status",
    "storage/mysql/link.cpp": "MySQL",
    "storage/postgres/connection.cpp": "PostgreSQL",
    "tools/agent/forwarder.cpp": "Consul's API, which has no error codes",
    "tools/client/nacos_source.cpp": "Nacos",
    "tools/musterctl/client/node_client.cpp": "Nacos",
}

SAMPLES = {
    'if (why.message.starts_with(too_often))': True,
    'return done.error().message\n    .contains("quota");': True,
    'if (outcome.message() == "busy")': True,
    'return text.ends_with(": update it first");': True,
    'if (why.message != last_warning_)': False,
    'path.starts_with("/v1/")': False,
    '// text.contains("a phrase")': False,
}


def matches_in(source: str) -> list[int]:
    """Returns the line numbers."""
    code = strip(source)
    starts = [match.start() for match in IN_MESSAGE.finditer(code)]
    starts += [match.start() for match in PHRASE.finditer(source) if code[match.start()] != " "]
    return sorted({source.count("\n", 0, at) + 1 for at in starts})


def findings(sources: dict[str, str]) -> Iterator[str]:
    """`sources` maps the names of all product files to their text."""
    for sample, is_bad in SAMPLES.items():
        if bool(matches_in(sample)) != is_bad:
            yield f"tests/harness/lint/error_texts.py: {sample!r}: {'not ' if is_bad else ''}found"
    for name, text in sources.items():
        if name not in FOREIGN_TEXTS:
            for line in matches_in(text):
                yield f"{name}:{line}: decides by a message's text: use an error_reason"
    for name in FOREIGN_TEXTS:
        if not matches_in(sources.get(name, "")):
            yield f"{name}: reads no text; remove it from FOREIGN_TEXTS"
