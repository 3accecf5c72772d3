"""Starts the adapters of Nacos SDKs."""

import contextlib
from collections.abc import Iterable, Iterator

from .adapter import Adapter
from .install import INSTALLERS
from .workdir import workdir

Adapters = dict[str, Adapter]


@contextlib.contextmanager
def running(sdk: str, addresses: str) -> Iterator[Adapter]:
    with (workdir(sdk) as folder,
          contextlib.closing(Adapter(sdk, INSTALLERS[sdk](), addresses, folder / sdk)) as adapter):
        yield adapter


@contextlib.contextmanager
def all_running(sdks: Iterable[str], addresses: str) -> Iterator[Adapters]:
    with contextlib.ExitStack() as stack:
        yield {sdk: stack.enter_context(running(sdk, addresses)) for sdk in sdks}
