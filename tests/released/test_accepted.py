"""A difference from the newest release is accepted only with its upgrade step in the changelog."""

from copy import deepcopy
from typing import get_args

import pytest
import yaml
from pydantic import ValidationError

from tests.released.accepted import Acceptance, Check, Edit, acceptance
from tests.released.documents import breaks
from tests.released.errors import new_refusals
from tests.released.newest import recorded, released_document
from tests.released.surface import surface_breaks

HEAD = "| change | step |\n| --- | --- |\n"
ROW = "| `--copies` is gone | Use `--count` |\n"
RELEASE = "\n## 0.7.0 (2027-01-05)\n\n"
CHANGELOG = f"# Changelog\n\n## Unreleased\n\n{HEAD}{ROW}{RELEASE}"

GONE = "gongyue post: --copies is gone"
ENTRY = {"check": "commands", "changelog": "`--copies`", "differences": [GONE]}


def problems(found, *entries, changelog=CHANGELOG, check="commands"):
    return Acceptance(yaml.safe_dump(list(entries)), changelog, "0.7.0").problems(check, found)


@pytest.mark.parametrize("check", get_args(Check))
def test_each_accepted_difference_has_its_upgrade_step(check):
    """The slow checks report this too, but later."""
    assert list(acceptance().missing_steps(check)) == []


def removed_operation():
    released = released_document("notifications")
    today = deepcopy(released)
    del today["paths"]["/v1/petitions"]["get"]
    return breaks(released, today)


def new_refusal():
    released = released_document("notifications")
    today = deepcopy(released)
    today["paths"]["/v1/petitions"]["get"]["responses"]["409"] = {"description": "- `late`: Late"}
    return new_refusals(released, today)


def removed_setting_and_flag():
    released = recorded("interface.yaml")["takes"]
    today = deepcopy(released)
    del today["settings"]["GONGYUE_PUBLIC_URL"], today["gongyue up"]["--port"]
    return surface_breaks(released, today)


@pytest.mark.parametrize(
    ("check", "planted"),
    [("api", removed_operation), ("errors", new_refusal), ("commands", removed_setting_and_flag)],
)
def test_a_planted_break_fails_until_the_printed_entry_is_added(check, planted):
    found = list(planted())

    (message,) = problems(found, check=check)
    (printed,) = yaml.safe_load(message.partition("\n\n")[2])

    assert "CHANGELOG.md" in message
    assert "tests/released/accepted.yaml" in message
    assert problems(found, printed, check=check), "the placeholder is no upgrade step"
    assert problems(found, printed | {"changelog": "`--copies`"}, check=check) == []


def test_the_step_counts_after_its_section_has_got_a_version():
    changelog = f"## Unreleased\n\n{HEAD}\n## 0.8.0 (2027-02-01)\n\n{HEAD}{ROW}{RELEASE}"
    assert problems([GONE], ENTRY, changelog=changelog) == []


@pytest.mark.parametrize(
    "changelog",
    [
        pytest.param(f"{HEAD}{RELEASE}", id="no row"),
        pytest.param(f"{HEAD}| `--copies` is gone |  |\n{RELEASE}", id="empty step"),
        pytest.param(f"{HEAD}| `--copies` is gone, a \\| b | |\n{RELEASE}", id="escaped bar"),
        pytest.param(f"{HEAD}\n**Fixed**\n\n- `--copies` is gone\n{RELEASE}", id="only a note"),
        pytest.param(f"| flag | use |\n| --- | --- |\n{ROW}{RELEASE}", id="another table"),
        pytest.param(f"{HEAD}{RELEASE}{HEAD}{ROW}", id="step of the release itself"),
    ],
)
def test_an_entry_without_an_upgrade_step_fails(changelog):
    (message,) = problems([GONE], ENTRY, changelog=changelog)
    assert "has no row with these words and a step" in message


def test_words_that_fit_several_rows_fail():
    (message,) = problems([GONE], ENTRY, changelog=f"{HEAD}{ROW}{ROW}{RELEASE}")
    assert "is in 2 rows" in message


def test_an_entry_that_matches_no_difference_fails():
    (message,) = problems([], ENTRY)
    assert "Delete that line" in message


def test_an_entry_accepts_no_other_difference():
    (message,) = problems([GONE, "gongyue post: --colour is gone"], ENTRY)
    assert "--colour" in message
    assert "--copies" not in message


def test_an_entry_accepts_nothing_in_another_check():
    assert problems([GONE], ENTRY, check="api")


def test_only_the_star_is_a_wildcard():
    entry = ENTRY | {"differences": ["GET /v1/*: items[].a? is gone"]}

    assert problems(["GET /v1/letters: items[].a? is gone"], entry) == []
    assert problems(["GET /v1/letters: items[].ab is gone"], entry)


@pytest.mark.parametrize(
    ("difference", "is_accepted"),
    [
        ("POST /v1/letters: request.to: pattern was ^a$ and is ^a+$", True),
        ("GET /v1/letters: query parameter to: pattern was ^a$ and is ^a+$", True),
        ("GET /v1/letters: response 200.to: pattern was ^a$ and is ^a+$", False),
        ("POST /v1/letters: request.to is gone", False),
    ],
)
def test_only_a_rewritten_pattern_of_a_request_needs_no_step(difference, is_accepted):
    entry = {"check": "api", "matches_no_less": "It allows more letters.", "differences": ["*"]}
    assert (problems([difference], entry, check="api") == []) == is_accepted


@pytest.mark.parametrize(
    "entry",
    [
        ENTRY | {"changelog": ""},
        ENTRY | {"check": "comands"},
        ENTRY | {"check": "demo"},
        ENTRY | {"differences": []},
        {
            "check": "demo",
            "matches_no_less": "So.",
            "edits": [{"file": "a", "old": "b", "new": "c"}],
        },
    ],
)
def test_an_incomplete_entry_is_refused(entry):
    with pytest.raises(ValidationError):
        problems([], entry)


def test_an_edit_of_text_that_the_release_lacks_fails(tmp_path):
    (tmp_path / "tour.md").write_text("curl --count 2")

    with pytest.raises(AssertionError, match="0 times"):
        Edit(file="tour.md", old="--copies", new="--count").apply(tmp_path)
