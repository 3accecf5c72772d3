"""bundle PACKAGE FOLDER: makes a relocatable installation from Muster's Debian package.

The shared libraries come from this machine, so the package must have been built for its system.
"""

import platform
import re
import shutil
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path

from .notices import notices
from .origins import Package, output_of, packages_of

# The C library must match the host's dynamic loader, so it is never bundled.
C_LIBRARY = "glibc"
# Libraries that load plugins from a folder beside them. The launcher tells them where it is.
PLUGIN_FOLDERS = {"libcrypto.so": "ossl-modules", "libmariadb.so": "libmariadb3/plugin"}
LICENSES = "share/doc/muster/THIRD-PARTY-LICENSES.txt"
TITLE = "Shared libraries in the lib folder of Muster's tarball"
INTRODUCTION = ("The programs are linked dynamically with these libraries. To use another build "
                "of one, replace its file in that folder.")


def libraries_of(files: Iterable[Path], folder: Path) -> dict[Path, Package]:
    """The system's libraries that these files load, directly or not, except the C library."""
    # The compiler's folders may be among the loader's defaults, and have a libgcc of their own.
    search_path = f"{folder / 'lib'}:/usr/lib/{platform.machine()}-linux-gnu"
    listing = output_of("env", f"LD_LIBRARY_PATH={search_path}", "ldd", *files)
    if missing := sorted(set(re.findall(r"(\S+) => not found", listing))):
        sys.exit(f"error: the package needs {', '.join(missing)}, which this machine does not "
                 "have; make the tarball on the system that built the package")
    loaded = map(Path, re.findall(r" => (/.*) \(0x", listing))
    found = packages_of(file for file in loaded if not file.is_relative_to(folder))
    return {file: package for file, package in found.items() if package.source != C_LIBRARY}


def plugins_of(libraries: Iterable[Path]) -> dict[Path, str]:
    """Maps each plugin to its path below lib."""
    plugins = {}
    for library in libraries:
        if folder := PLUGIN_FOLDERS.get(library.name.rpartition(".")[0]):
            files = sorted((library.parent / folder).glob("*.so"))
            if not files:
                sys.exit(f"error: {library.name} has no plugins in {library.parent / folder}")
            plugins.update({file: f"{folder}/{file.name}" for file in files})
    return plugins


def unpack(package: Path, folder: Path) -> None:
    """The systemd files are left out, because they name absolute paths."""
    folder.mkdir()
    with tempfile.TemporaryDirectory(dir=folder) as root:
        output_of("dpkg-deb", "--extract", package, root)
        for old, new in (("usr/bin", "libexec"), ("usr/share", "share"), ("etc", "etc")):
            Path(root, old).rename(folder / new)
        # Packages of earlier releases have no libraries of their own.
        if (own_libraries := Path(root, "usr/lib/muster")).is_dir():
            own_libraries.rename(folder / "lib")
    if not (folder / LICENSES).is_file():
        sys.exit(f"error: {package} has no third-party licenses; rebuild it with deploy/package")


def add_libraries(programs: list[Path], folder: Path) -> None:
    plugins = plugins_of(libraries_of(programs, folder))
    libraries = libraries_of([*programs, *plugins], folder)
    for file, name in ({file: file.name for file in libraries} | plugins).items():
        (folder / "lib" / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(file, folder / "lib" / name)
    packages = [*libraries.values(), *packages_of(plugins).values()]
    with (folder / LICENSES).open("a", encoding="utf-8") as licenses:
        licenses.write("\n" + notices(TITLE, INTRODUCTION, packages))


def make_relocatable(program: Path, folder: Path) -> None:
    # Unlike RUNPATH, RPATH also applies to what the libraries load, so those stay unmodified.
    # Unlike LD_LIBRARY_PATH, it does not affect the commands that the program starts.
    output_of("patchelf", "--force-rpath", "--set-rpath", "$ORIGIN/../lib", program)
    if outside := [path for path in re.findall(r" => (/.*) \(0x", output_of("ldd", program))
                   if not Path(path).resolve().is_relative_to(folder)
                   and (folder / "lib" / Path(path).name).exists()]:
        sys.exit(f"error: {program.name} still loads {outside[0]} instead of the bundled copy")
    launcher = folder / "bin" / program.name
    launcher.parent.mkdir(exist_ok=True)
    shutil.copyfile(Path(__file__).with_name("launcher"), launcher)
    launcher.chmod(0o755)


def main(package: Path, folder: Path) -> None:
    unpack(package, folder)
    programs = sorted((folder / "libexec").iterdir())
    add_libraries(programs, folder)
    for program in programs:
        make_relocatable(program, folder)


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]).resolve())
