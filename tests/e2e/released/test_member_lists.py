"""A member list that a release accepted still gives the same members."""

import json
import subprocess
import sys
from functools import cache
from pathlib import Path

import pytest

from tests.architecture.source_code import ROOT
from tests.e2e.released.differences import unexplained
from tests.e2e.released.generated_lists import generated_lists
from tests.support.deployment.releases import RELEASED

READER = Path(__file__).with_name("list_reader.py")
WITH_OFFICE_LISTS = [
    pytest.param(commit, marks=() if commit in RELEASED[-2:] else pytest.mark.soak)
    for commit in RELEASED[RELEASED.index("4706886b") :]
]
"""The releases that import an office's own list. ``make check`` runs the last two: the newest may have a bug."""


@pytest.fixture(scope="module")
def read_with(tmp_path_factory):
    """A function that reads all lists with the code in a folder, and returns the members by list and import mode."""
    folder = tmp_path_factory.mktemp("lists")
    names = {}
    for number, (name, data) in enumerate(generated_lists().items()):
        file = f"{number}.xlsx" if data.startswith(b"PK") else f"{number}.csv"
        (folder / file).write_bytes(data)
        names[file] = name

    @cache
    def read(code):
        output = subprocess.check_output(
            [sys.executable, READER, folder], cwd=code, env={"PYTHONPATH": str(code)}
        )
        return {
            f"{names[file]} ({mode})": members
            for file, modes in json.loads(output).items()
            for mode, members in modes.items()
        }

    return read


def differences(released, current):
    if not current:
        return ["refused"]
    if len(released) != len(current):
        return [f"{len(released)} members, now {len(current)}"]
    return [
        f"{field} {old[field]}, now {new[field]}"
        for old, new in zip(released, current, strict=True)
        for field in old
        if old[field] != new[field]
    ]


@pytest.mark.parametrize("commit", WITH_OFFICE_LISTS)
def test_a_list_that_a_release_accepted_gives_the_same_members(commit, code_of, read_with):
    current = read_with(ROOT)
    accepted = {name: members for name, members in read_with(code_of(commit)).items() if members}
    assert len(accepted) > len(current) / 3, "too few lists are valid for a comparison"

    found = [
        f"{name}: {difference}"
        for name, members in accepted.items()
        for difference in differences(members, current[name])
    ]
    left = unexplained("member_lists", commit, found)
    assert not left, "\n".join(left)
