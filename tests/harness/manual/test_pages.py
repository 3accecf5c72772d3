"""Checks the manual's text: its links, and the rule of each kind of page."""

import re
from collections.abc import Iterable, Iterator
from pathlib import Path

from harness.manual.commands import PROGRAMS, SHELL_LANGUAGES, runnable_commands
from harness.manual.contents import DOCS, GUIDES, INDEX, PAGES, README, TUTORIALS
from harness.manual.pages import LINE_LENGTH_MAX, Page, broken_links, reachable, read
from harness.support.commands import run
from harness.support.server import ROOT
from harness.support.source_files import source_files

# A guide aims at 700 words of prose.
GUIDE_WORDS_MAX = 800
INSTALLED = {path for path in DOCS.rglob("*") if path.is_file()}
ORIGINALS = {DOCS / "zh" / path.name: path for path in (README, *TUTORIALS)}
SOURCE_PATH = re.compile(r"(?<![\w/.-])(?:(?:actors|protocols|storage|proto|tests)/[\w/.-]+"
                         r"|(?:conf|deploy|tools)/[\w/-]*README\.md)")


def expect_none(problems: Iterable[str]) -> None:
    found = [problem.replace(f"{ROOT}/", "") for problem in problems]
    assert not found, "\n  ".join([f"{len(found)} found:", *found])


def test_links_resolve() -> None:
    """This includes the README files of the source folders, which link to the manual."""
    tracked = (ROOT / name for name in source_files(ROOT) if name.endswith(".md"))
    expect_none(broken_links(sorted({*PAGES, *tracked})))


def test_links_work_in_the_package() -> None:
    expect_none(f"{path}:{link.line}: {link.text}: the package has no file at this path"
                for path in PAGES if path != README for link in read(path).links()
                if link.target not in INSTALLED)


def test_every_file_is_reachable() -> None:
    assert INDEX in reachable(README)
    expect_none(f"{path}: no chain of links leads here from the index"
                for path in sorted(INSTALLED - reachable(INDEX)))


def test_index_lists_the_pages_that_teach() -> None:
    listed = {link.target for link in read(INDEX).links()}
    expect_none(f"{path}: the index does not list it"
                for path in (*TUTORIALS, *GUIDES, *DOCS.glob("concepts/*.md"))
                if path not in listed)


def test_lines_are_short() -> None:
    expect_none(f"{path}:{line}: longer than {LINE_LENGTH_MAX} characters"
                for path in PAGES for line in read(path).long_lines())


def guide_problems(page: Page) -> Iterator[str]:
    steps = re.findall(r"^## (\d+)\. (.*)", "\n".join(page.prose.values()), re.M)
    if len(steps) < 2 or [int(number) for number, _ in steps] != list(range(1, len(steps) + 1)):
        yield "its steps must be the headings `## 1. ...`, `## 2. ...` and so on"
    if not steps or not steps[-1][1].startswith(("Check", "Verify")):
        yield "its last step must start with Check or Verify"
    if not any(not line.startswith("$ ")
               for block in page.blocks if block.language == "console" for line in block.lines):
        yield "it must show a command's output in a `console` block"
    if page.word_count() > GUIDE_WORDS_MAX:
        yield f"it has {page.word_count()} words of prose; move details to the reference"


def test_guides_have_steps_output_and_a_check() -> None:
    expect_none(f"{path}: {problem}" for path in (*GUIDES, DOCS / "internals/extensions.md")
                for problem in guide_problems(read(path)))


def test_concepts_have_a_diagram() -> None:
    expect_none(f"{path}: it has no diagram" for path in DOCS.glob("concepts/*.md")
                if not any(block.language in ("mermaid", "text") for block in read(path).blocks)
                and not any(link.target.suffix in (".svg", ".png") for link in read(path).links()))


def test_user_pages_do_not_point_into_the_source() -> None:
    """The benchmarks name the programs that repeat them."""
    expect_none(f"{path}:{number}: {name}: state the fact in the manual instead"
                for path in PAGES if path.parent.name != "internals" and path.stem != "benchmarks"
                for number, line in read(path).text().items() for name in SOURCE_PATH.findall(line))


def test_excerpts_match_their_source() -> None:
    """Indentation may differ."""
    def unindented(lines: list[str]) -> str:
        return "\n".join(["", *map(str.strip, lines), ""])
    excerpts = [(path, block, marker[1]) for path in PAGES for block in read(path).blocks
                if (marker := re.fullmatch(r"<!-- from: (\S+) -->", block.preceded_by))]
    assert excerpts
    expect_none(f"{path}:{block.line}: {source} no longer has these lines"
                for path, block, source in excerpts if unindented(block.lines)
                not in unindented((ROOT / source).read_text().splitlines()))


def test_translations_show_the_same_commands() -> None:
    """That is why they need not be run."""
    def commands(path: Path) -> list[tuple[str, list[str] | None]]:
        return [(command.text, command.output) for command in runnable_commands(read(path))]
    for translation, original in ORIGINALS.items():
        assert commands(original), f"{original} has no commands"
        assert commands(translation) == commands(original), f"{translation} differs from {original}"


def needs_subcommand(command: list[str]) -> bool:
    return " [COMMAND] " not in run(PROGRAMS / "musterctl", *command[1:], "--help")


def unknown_musterctl_words(text: str, known: set[str]) -> Iterator[str]:
    """The commands and flags in this text that `musterctl --list-interfaces` does not list."""
    for arguments in re.findall(r"(?:^|[ /(])musterctl ([^\n|;&#)]*)", text.replace("\\\n", " ")):
        if '"$@"' in arguments:
            continue
        command, words = ["musterctl"], re.sub(r"'[^']*'|\"[^\"]*\"", "VALUE", arguments).split()
        for word in words:
            if f"command {' '.join(command)} {word}" in known:
                command.append(word)
            elif re.match(r"--?[a-z]", word) and not any(
                    f"flag {' '.join(command[:depth + 1])} {word.partition('=')[0]}" in known
                    for depth in range(len(command))):
                yield f"{' '.join(command)} has no flag {word}"
        if any(line.startswith(f"command {' '.join(command)} ") for line in known) and (
                not {"--help", "--version"} & set(words)) and needs_subcommand(command):
            yield f"musterctl {arguments.strip()} names no complete command"


def test_musterctl_examples_are_valid() -> None:
    """This covers the shell blocks of all pages, including those that are not run."""
    known = set(run(PROGRAMS / "musterctl", "--list-interfaces").splitlines())
    for mistake in ("musterctl config put a --no-such-flag", "musterctl config no-such-command"):
        assert list(unknown_musterctl_words(mistake, known)), f"this counts as valid: {mistake}"
    expect_none(f"{path}:{block.line}: {problem}"
                for path in PAGES for block in read(path).blocks
                if block.language in SHELL_LANGUAGES
                for problem in unknown_musterctl_words("\n".join(block.lines), known))


def test_mistakes_in_a_page_are_found(tmp_path: Path) -> None:
    path = tmp_path / "page.md"
    path.write_text("\n".join([
        "# A `title`", "[good](#a-title) [bad](#comment) [bad](missing.md)",
        "x" * (LINE_LENGTH_MAX + 1), "|" * (LINE_LENGTH_MAX + 1), "<!-- not run: slow -->",
        "```sh", "# comment", "first", "```", "```sh", "second \\", "  argument", "```"]))
    assert len(list(broken_links([path]))) == 2
    assert read(path).long_lines() == [3]
    assert [each.text for each in runnable_commands(read(path))] == ["second \\\n  argument"]
    assert len(list(guide_problems(read(path)))) == 3
