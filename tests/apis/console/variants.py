"""Decorators that choose the cluster, language, width and theme of the fixture `desk`."""

from typing import Literal

import pytest

from apis.console.desk import Look

# Each width and each theme meets each language.
TASK_VARIANTS = (("no_accounts", Look()), ("no_accounts", Look("zh", 390, "dark")),
                 ("accounts", Look("en", 390, "light")), ("accounts", Look("zh", 1280, "dark")))


def _variant(mode: str, look: Look, *marks: pytest.MarkDecorator) -> object:
    return pytest.param((mode, look), id=f"{mode}-{look.language}-{look.width}",
                        marks=[getattr(pytest.mark, mode), *marks])


def daily_task(language_with_accounts: Literal["en", "zh"]) -> pytest.MarkDecorator:
    """Runs with accounts in this language, and without them in the other. --long runs all four."""
    variants = []
    for mode, look in TASK_VARIANTS:
        marks = [pytest.mark.daily_task]
        if (mode == "accounts") != (look.language == language_with_accounts):
            marks.append(pytest.mark.long)
        variants.append(_variant(mode, look, *marks))
    return pytest.mark.parametrize("desk", variants, indirect=True)


with_accounts = pytest.mark.parametrize("desk", [_variant("accounts", Look())], indirect=True)
without_accounts = pytest.mark.parametrize("desk", [_variant("no_accounts", Look())], indirect=True)
