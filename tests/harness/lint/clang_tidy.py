"""Runs clang-tidy on each target of the release build, as one translation unit.

Most of clang-tidy's time goes into the headers that a target's files share, so it reads them
once. The same run shows that any unity batch of the target is safe: no file-local names clash,
and no file uses a name that is local to another.

A target that passed is not checked again until one of its inputs changes (clang_units.marker).
"""

import json
import os
import re
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import clang_units
from clang_units import ROOT, Headers, Unit

TIDY = "clang-tidy-22"
FINDING = re.compile(r"^(.+?):\d+:\d+: (?:warning|error): .* \[([\w,+#=.-]+)\]$", re.M)
# These count in files of any age.
UNITY_CHECKS = ("clang-diagnostic-error", "clang-diagnostic-shadow", "custom-unity")


def unity_check(sources: list[Path]) -> str:
    """Configuration for a check that finds uses of a name that is local to another file. In a
    batch, such a name silently hides one that the file would use if it were compiled alone."""
    places = [f'isExpansionInFileMatching("{source.relative_to(ROOT)}$")' for source in sources]
    strangers = ", ".join(f"allOf({place}, unless(to(decl({place}))))" for place in places)
    query = ("match declRefExpr(to(namedDecl(hasDeclContext(namespaceDecl()), "
             'unless(hasExternalFormalLinkage()), isExpansionInFileMatching("[.]cpp$"))), '
             f'anyOf(unless(anything()), {strangers})).bind("use")')
    message = "this name is local to another file of the target; rename it there"
    return "CustomChecks: " + json.dumps([{"Name": "unity", "Query": query, "Diagnostic": [
        {"BindName": "use", "Message": message, "Level": "Warning"}]}]) + "\n"


def findings(group: list[Unit], new_files: set[Path], headers: Headers, folder: Path) -> list[str]:
    inputs = {path for unit in group for path in unit.inputs}
    watched = sorted(str(path) for path in inputs & new_files)
    passed = clang_units.marker("clang-tidy", (*group[0].flags, *watched),
                                (*inputs, ROOT / ".clang-tidy", Path(__file__).resolve()))
    if passed.exists():
        return []
    joined = Path(tempfile.mkdtemp(dir=folder)) / f"{group[0].target}.cpp"
    joined.write_text("".join(f'#include "{unit.file}"\n' for unit in group))
    rules = joined.with_suffix(".yml")
    rules.write_text((ROOT / ".clang-tidy").read_text()
                     + unity_check([source for unit in group for source in unit.sources()]))
    done = subprocess.run(
        [TIDY, "--quiet", "--experimental-custom-checks", f"--config-file={rules}",
         "--checks=custom-unity", "--warnings-as-errors=-*", "--header-filter=.*", joined, "--",
         *clang_units.FLAGS, *group[0].flags, *headers.flags(group[0])],
        cwd=ROOT, capture_output=True, text=True, check=False)
    found = [match[0] for match in FINDING.finditer(done.stdout)
             if Path(match[1]) in new_files or match[2] in UNITY_CHECKS]
    if not found and (done.returncode or "[clang-tidy-config]" in done.stdout + done.stderr):
        found = [f"{group[0].target}: {TIDY} failed: {(done.stdout + done.stderr)[-500:]}"]
    if not found:
        passed.touch()
    return [line.replace(f"{ROOT}/", "") for line in found]


def check(files: list[Path]) -> list[str]:
    """The findings in these files, and those about unity builds in any file."""
    groups: dict[str, list[Unit]] = {}
    for unit in clang_units.units():
        # The files of a test program are isolated from each other, so each batch will do.
        whole = unit.is_batch() and not unit.target.endswith("_test")
        groups.setdefault(unit.target if whole else str(unit.file), []).append(unit)
    built = {source for unit in clang_units.units() for source in unit.sources()}
    # Only the sanitizer build has the fuzz targets.
    missing = {file for file in files if file.suffix == ".cpp"
               and ROOT / "tests/fuzz" not in file.parents} - built
    with tempfile.TemporaryDirectory() as name, ThreadPoolExecutor(os.cpu_count()) as pool:
        headers = Headers(Path(name), with_own=True)
        found = list(pool.map(lambda group: findings(group, set(files), headers, Path(name)),
                              sorted(groups.values(), key=len, reverse=True)))
    return ([f"{file.relative_to(ROOT)}: is not built" for file in sorted(missing)]
            + sorted({line for lines in found for line in lines}))
