"""The code map and the architecture pages refer only to files and names that exist."""

import ast
import re
from collections.abc import Iterator, Sequence
from pathlib import Path

import pytest

from tests.architecture.source_code import ROOT, SERVICES, SOURCE_PACKAGES, subjects_of, tree_of

CORE = ROOT / "ARCHITECTURE.md"
PAGES = sorted(ROOT.glob("docs/design/*.md"))
MAP = (ROOT / "docs/design/map.md").read_text(encoding="utf-8")
STEPS = re.findall(r"^\| `(.+?)` \| `(.+?)` \|", MAP, re.MULTILINE)
LISTING_NAME_COLUMNS = 18


def defined_in(body: Sequence[ast.stmt]) -> Iterator[str]:
    """The functions, classes and constants in ``body``, and methods as ``Class.method``."""
    for node in body:
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
            yield node.name
        if isinstance(node, ast.ClassDef):
            yield from (f"{node.name}.{name}" for name in defined_in(node.body))
        if isinstance(node, ast.Assign):
            yield from map(ast.unparse, node.targets)
        if isinstance(node, ast.AnnAssign):
            yield ast.unparse(node.target)


def test_each_step_of_the_map_is_defined_in_its_file() -> None:
    assert len(STEPS) == MAP.count("\n| `")
    assert [(f, name) for f, name in STEPS if name not in defined_in(tree_of(ROOT / f).body)] == []


def test_the_map_covers_the_ten_core_files_and_no_optional_feature() -> None:
    ten = set(re.findall(r"^\| \d+ \| \[(.+)\]\(\1\)", CORE.read_text("utf-8"), re.MULTILINE))
    assert len(ten) == 10
    assert ten <= {file for file, _ in STEPS}
    assert "/optional/" not in MAP


def listed_directories() -> list[str]:
    """The directories in ARCHITECTURE's listing, with ``*`` for a placeholder. Indented ones are inside the one above."""
    section = CORE.read_text("utf-8").partition("## Directories")[2]
    listing = section.split("```")[1].removeprefix("text\n")

    directories, parent = [], ""
    for line in listing.splitlines():
        names = re.sub(r"<\w+>", "*", line[:LISTING_NAME_COLUMNS]).split()
        if line.startswith(" "):
            directories += [f"{parent}/{name.rstrip('/')}" for name in names]
        else:
            (parent,) = names
            directories.append(parent)
    return directories


def test_each_listed_directory_exists_where_it_is_shown() -> None:
    assert [name for name in listed_directories() if not any(ROOT.glob(f"{name}/"))] == []


def test_each_directory_of_shared_and_deploy_is_listed() -> None:
    files = (file for top in ("shared", "deploy") for file in ROOT.glob(f"{top}/*/*.*"))
    directories = {file.parent.relative_to(ROOT).as_posix() for file in files}

    unlisted = directories - set(listed_directories())

    assert unlisted <= {"shared/__pycache__", "deploy/__pycache__"}


@pytest.mark.parametrize("page", [CORE, *PAGES], ids=lambda page: page.name)
def test_modules_mentioned_in_architecture_pages_exist(page: Path) -> None:
    files = [
        str(file) for top in (*SOURCE_PACKAGES, "tests") for file in (ROOT / top).rglob("*.py")
    ]
    named = re.findall(r"`([\w/]+\.py)`", page.read_text(encoding="utf-8"))
    assert [name for name in named if not any(f.endswith(f"/{name}") for f in files)] == []


def test_each_page_is_linked_and_each_optional_feature_is_listed() -> None:
    core = CORE.read_text(encoding="utf-8")
    assert [page.name for page in PAGES if f"({page.relative_to(ROOT)})" not in core] == []
    text = (ROOT / "docs/design/optional.md").read_text(encoding="utf-8")
    features = ROOT.glob("services/*/optional/*/__init__.py")
    listed = re.findall(r"^\| `(services/\S+)` \|", text, re.MULTILINE)
    assert sorted(listed) == sorted(str(file.parent.relative_to(ROOT)) for file in features)


def test_the_architecture_page_lists_all_packages_in_layer_order() -> None:
    listed = re.findall(r"^\| `(\w+)/(\w+)` \|", CORE.read_text(encoding="utf-8"), re.MULTILINE)
    for service in SERVICES:
        assert [subject for owner, subject in listed if owner == service] == subjects_of(service)
