"""The hash chain of a docket."""

from datetime import timedelta

from services.cases.docket.domain.docket import content_digest, head_after
from services.cases.docket.domain.lifecycle import Action, Capacity
from shared.kernel.chain import EMPTY_HEAD
from tests.unit.cases.examples import NOW, OFFICER, A

SALT = "0f" * 16


def test_digest_depends_on_every_part_of_the_content() -> None:
    digests = {
        content_digest(SALT, "text", {"measure": None}, OFFICER, None, ["a", "b"]),
        content_digest("1f" * 16, "text", {"measure": None}, OFFICER, None, ["a", "b"]),
        content_digest(SALT, "Text", {"measure": None}, OFFICER, None, ["a", "b"]),
        content_digest(SALT, "text", {"measure": "circular"}, OFFICER, None, ["a", "b"]),
        content_digest(SALT, "text", {"measure": None}, None, A, ["a", "b"]),
        content_digest(SALT, "text", {"measure": None}, OFFICER, None, ["a"]),
    }
    assert len(digests) == 6


def test_head_depends_on_every_field_of_an_entry() -> None:
    step = (EMPTY_HEAD, 1, Action.NOTE, NOW, Capacity.ORGAN, SALT)
    changes = [(1, 2), (2, Action.SESSION), (3, NOW + timedelta(microseconds=1)), (4, None)]
    heads = {head_after(*step)}
    for place, value in changes:
        changed = list(step)
        changed[place] = value
        heads.add(head_after(*changed))  # type: ignore[arg-type]  # one field at a time is replaced
    assert len(heads) == 5
