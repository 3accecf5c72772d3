"""Static checks of the console's sources: types, formatting and translations."""

import re
import shutil
from pathlib import Path

from apis.console.sources import CONSOLE, WEB, chinese, libraries, run_tool

SHARED = (WEB / "lib", WEB / "shell")
TEXT = re.compile(r'(?<![\w.])t\(\s*(?:"((?:[^"\\]|\\.)*)"|\'((?:[^\'\\]|\\.)*)\'|(?!english\b))')
REASONS = WEB / "pages/changes/reasons.js"
ROOT = CONSOLE.parents[2]
# In these files, every string of several words is part of a rollout's reason.
ONLY_REASONS = [ROOT / f"actors/core/rollout/{name}.cpp"
                for name in ("controller", "judgment", "roster")]
SOME_REASONS = [ROOT / name for name in (
    "actors/core/rollout/fleet.cpp", "actors/core/model/changes/lifecycle.cpp",
    "actors/core/model/changes/requests.cpp", "protocols/apis/changes/prometheus.cpp",
    "protocols/apis/changes/rollout_job.cpp", "protocols/apis/changes/rollout_observer.cpp")]


def reason_templates() -> list[str]:
    table = REASONS.read_text().partition("const templates = [")[2].partition("\n];")[0]
    return re.findall(r'"(.+)"', table)


def strings_in(files: list[Path]) -> set[str]:
    """Returns the string and character literals of C++ files, with adjacent strings joined."""
    token = re.compile(r'//.*|((?:"(?:[^"\\]|\\.)*"\s*)+)|\'(.)\'')
    return {character or re.sub(r'"\s*"', "", strings.strip()[1:-1])
            for file in files for strings, character in token.findall(file.read_text())} - {""}


def texts_in(folder: Path) -> set[str]:
    files = [*folder.glob("*.js"), *(WEB.glob("*.js") if folder.name == "shell" else ())]
    found = set(reason_templates() if folder == REASONS.parent else ())
    for file in files:
        for match in TEXT.finditer(file.read_text()):
            assert match[1] or match[2], f"{file.relative_to(WEB)}: t() without a literal"
            found.add(re.sub(r"\\(.)", r"\1", match[1] or match[2]))
    return found


def test_types_are_correct(tmp_path: Path) -> None:
    # TypeScript looks for packages only beside the sources, or above them.
    shutil.copytree(WEB, Path(tmp_path, "web"))
    Path(tmp_path, "node_modules").symlink_to(libraries())
    run_tool("tsc", "--project", shutil.copy(CONSOLE / "jsconfig.json", tmp_path))


def test_files_are_formatted() -> None:
    run_tool("prettier", "--check", "web", "build.cjs")


def test_each_text_has_a_chinese_translation() -> None:
    shared = {english: words for folder in SHARED for english, words in chinese()[folder].items()}
    first: dict[str, Path] = {}
    wrong = []
    for folder, own in chinese().items():
        used = texts_in(folder)
        wrong += [f"{folder.name} lacks {each!r}" for each in sorted(used - {*own, *shared})]
        if folder.name == "lib":
            used = used.union(*map(texts_in, chinese()))
        wrong += [f"{folder.name} does not use {each!r}" for each in sorted(set(own) - used)]
        for english, words in own.items():
            if set(re.findall(r"{\w+}", english)) != set(re.findall(r"{\w+}", words)):
                wrong.append(f"{folder.name}: {english!r} has other values in Chinese")
            # The page has one dictionary for all folders that it has loaded.
            if first.setdefault(english, folder) != folder:
                wrong.append(f"{folder.name}: {english!r} is repeated; keep it only in lib/zh.js")
    assert not wrong, "\n".join(wrong)


def test_reason_templates_have_the_servers_wording() -> None:
    templates = reason_templates()
    # The server concatenates its strings with the values that the placeholders stand for.
    parts = [*map(re.escape, strings_in(ONLY_REASONS + SOME_REASONS)), r"{\w+}"]
    concatenation = re.compile(f"(?:{'|'.join(parts)})+")
    wrong = [f"the server does not write {template!r}"
             for template in templates if not concatenation.fullmatch(template)]
    wrong += [f"no template has {words!r}" for words in sorted(strings_in(ONLY_REASONS))
              if " " in words and not any(words in template for template in templates)]
    assert not wrong, f"update {REASONS.name} and its zh.js:\n" + "\n".join(wrong)
