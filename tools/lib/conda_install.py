"""conda_install.py PREFIX PACKAGE=VERSION...: installs packages of conda-forge in the folder.

It installs Python itself, so it must also run on the Python of Debian 12.
"""

import asyncio
import sys

from rattler import VirtualPackage, install, solve


async def main(prefix: str, packages: list[str]) -> None:
    records = await solve(["conda-forge"], packages, virtual_packages=VirtualPackage.detect())
    await install(records, prefix, show_progress=False)


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], sys.argv[2:]))
