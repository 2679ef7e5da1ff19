"""The limits on annulling an imported entry."""

from dataclasses import replace
from datetime import date

import pytest

from services.membership.imports.domain.annulment import AnnulmentBar, ImportedEntry

ENTRY = ImportedEntry(
    member_id="mem_1",
    legal_name_zh="甲",
    legal_name_en="A",
    has_email=True,
    imported_on=date(2027, 3, 1),
    today=date(2027, 3, 31),
    has_ended=False,
    has_signed_in=False,
)


@pytest.mark.parametrize(
    ("changes", "bar"),
    [
        ({}, None),
        ({"today": date(2027, 4, 1)}, AnnulmentBar.TOO_LATE),
        ({"has_signed_in": True}, AnnulmentBar.SIGNED_IN),
        ({"has_ended": True, "has_signed_in": True}, AnnulmentBar.ENDED),
    ],
)
def test_an_entry_can_be_annulled_for_30_days_unless_the_member_has_acted(changes, bar):
    assert replace(ENTRY, **changes).barred_because == bar
