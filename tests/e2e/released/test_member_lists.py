"""A member list that the newest release accepted still gives the same members."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from tests.architecture.source_code import ROOT
from tests.e2e.released.generated_lists import generated_lists
from tests.released.accepted import assert_accepted
from tests.support.deployment.releases import NEWEST

READER = Path(__file__).with_name("list_reader.py")


@pytest.fixture(scope="module")
def read_with(tmp_path_factory):
    """A function that reads all lists with the code in a folder, and returns the members by list and import mode."""
    folder = tmp_path_factory.mktemp("lists")
    names = {}
    for number, (name, data) in enumerate(generated_lists().items()):
        file = f"{number}.xlsx" if data.startswith(b"PK") else f"{number}.csv"
        (folder / file).write_bytes(data)
        names[file] = name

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


def test_a_list_that_the_release_accepted_gives_the_same_members(code_of, read_with):
    current = read_with(ROOT)
    accepted = {name: members for name, members in read_with(code_of(NEWEST)).items() if members}
    assert len(accepted) > len(current) / 3, "too few lists are valid for a comparison"

    found = [
        f"{name}: {difference}"
        for name, members in accepted.items()
        for difference in differences(members, current[name])
    ]
    assert_accepted("member lists", found)
