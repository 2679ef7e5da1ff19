"""Accepts a difference from the newest release only if ``accepted.yaml`` ties it to an upgrade step in the changelog."""

import re
from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from pathlib import Path
from typing import Literal, Self

import yaml
from pydantic import BaseModel, ConfigDict, TypeAdapter, model_validator

from tests.architecture.source_code import ROOT
from tests.released.newest import FOLDER, released_version

Check = Literal[
    "api",
    "errors",
    "names",
    "commands",
    "events",
    "pages",
    "exports",
    "header rows",
    "csv files",
    "metrics",
    "typescript",
    "python client",
    "answers",
    "member lists",
    "demo",
    "tour",
]
PROGRAMS = ("demo", "tour")
"""The checks that stop at their first difference. Their entries therefore edit the release's program."""

FILE = "tests/released/accepted.yaml"
TABLE = re.compile(r"^\| change \| step \|\n\|.*\n((?:\|.*\n?)*)", re.MULTILINE)
CELL_BORDER = re.compile(r"(?<!\\)\|")
CHANGED_PATTERN = re.compile(r".* (request|\w+ parameter )\S*: pattern was .+ and is .+")


class Edit(BaseModel):
    """Replaces the text ``old``, which occurs once in a ``file`` of the release."""

    model_config = ConfigDict(extra="forbid")

    file: str
    old: str
    new: str

    def apply(self, code: Path) -> None:
        text = (code / self.file).read_text(encoding="utf-8")
        count = text.count(self.old)
        assert count == 1, f"{FILE}: the release's {self.file} has {self.old!r} {count} times"
        (code / self.file).write_text(text.replace(self.old, self.new), encoding="utf-8")


class Accepted(BaseModel):
    """An entry of ``accepted.yaml``, which describes the fields."""

    model_config = ConfigDict(extra="forbid")

    check: Check
    changelog: str = ""
    matches_no_less: str = ""
    differences: list[str] = []
    edits: list[Edit] = []

    @model_validator(mode="after")
    def _is_complete(self) -> Self:
        if bool(self.changelog) == bool(self.matches_no_less):
            raise ValueError("give `changelog`, or else `matches_no_less`")
        if self.matches_no_less and self.check != "api":
            raise ValueError("only the check api has regular expressions")

        is_program = self.check in PROGRAMS
        if (bool(self.edits), bool(self.differences)) != (is_program, not is_program):
            raise ValueError("the checks demo and tour need `edits`, the others `differences`")
        return self

    def covers(self, difference: str) -> bool:
        if self.matches_no_less and not CHANGED_PATTERN.fullmatch(difference):
            return False
        return any(matches(pattern, difference) for pattern in self.differences)


def matches(pattern: str, difference: str) -> bool:
    """Only ``*`` is special, because the differences contain brackets and question marks. ``[*]`` is a literal one."""
    expression = ".*".join(
        re.escape(part.replace("[*]", "*")) for part in re.split(r"(?<!\[)\*|\*(?!\])", pattern)
    )
    return bool(re.fullmatch(expression, difference, re.DOTALL))


def upgrade_steps(changelog: str, version: str) -> list[str]:
    """Return the rows that have a step, from the tables of the sections that are newer than ``version``."""
    newer, heading, _ = changelog.partition(f"\n## {version} ")
    assert heading, f"CHANGELOG.md has no section for {version}"

    rows = [row for table in TABLE.findall(newer) for row in table.splitlines()]
    return [row for row in rows if "".join(CELL_BORDER.split(row)[2:]).strip()]


class Acceptance:
    """The entries of ``accepted.yaml``, and the changelog's upgrade steps since the release ``version``."""

    def __init__(self, entries: str, changelog: str, version: str) -> None:
        self._entries = TypeAdapter(list[Accepted]).validate_python(yaml.safe_load(entries) or [])
        self._steps = upgrade_steps(changelog, version)
        self._version = version

    def entries(self, check: Check) -> list[Accepted]:
        return [entry for entry in self._entries if entry.check == check]

    def missing_steps(self, check: Check) -> Iterator[str]:
        """Yield a message for each entry whose words do not identify an upgrade step."""
        for words in (entry.changelog for entry in self.entries(check) if entry.changelog):
            count = sum(words in row for row in self._steps)
            if count == 0:
                yield (
                    f"{FILE} names the upgrade step {words!r}, but CHANGELOG.md has no row with these words and a step"
                    f' since {self._version}. Add one to the table under "Unreleased", or correct the words.'
                )
            elif count > 1:
                yield f"{FILE}: {words!r} is in {count} rows of CHANGELOG.md. Use words that only its own row has."

    def unaccepted(self, check: Check, found: Iterable[str]) -> list[str]:
        entries = self.entries(check)
        return sorted({line for line in found if not any(entry.covers(line) for entry in entries)})

    def problems(self, check: Check, found: Iterable[str]) -> list[str]:
        """Return what a developer must do, given all differences that ``check`` has ``found``."""
        differences = set(found)
        problems = list(self.missing_steps(check))

        if unaccepted := self.unaccepted(check, differences):
            problems.append(self.how_to_accept(check, {"differences": unaccepted}))

        problems += (
            f"{FILE}: the check {check!r} finds no difference {pattern!r}. Delete that line."
            for entry in self.entries(check)
            for pattern in entry.differences
            if not any(matches(pattern, difference) for difference in differences)
        )
        return problems

    def how_to_accept(self, check: Check, fields: dict[str, Sequence[object]]) -> str:
        entry = {"check": check, "changelog": "WORDS FROM THAT ROW", **fields}
        return (
            f"This breaks what works with {self._version}. Undo the change, unless users gain from it. If they do:\n"
            '1. Add a row to the table under "Unreleased" in CHANGELOG.md: | what changes | what to do |\n'
            f"2. Add this to {FILE}, with one entry for each row:\n\n"
            + yaml.safe_dump([entry], allow_unicode=True, sort_keys=False, width=1000)
        )


@cache
def acceptance() -> Acceptance:
    return Acceptance(
        entries=(FOLDER / "accepted.yaml").read_text(encoding="utf-8"),
        changelog=(ROOT / "CHANGELOG.md").read_text(encoding="utf-8"),
        version=released_version(),
    )


def assert_accepted(check: Check, found: Iterable[str]) -> None:
    """Fail unless the differences ``found`` are exactly those that ``accepted.yaml`` lists for ``check``."""
    if problems := acceptance().problems(check, found):
        raise AssertionError("\n\n".join(problems))
