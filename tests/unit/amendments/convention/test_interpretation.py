"""Which provisions can be interpreted, and which interpretations can be superseded (Art. 30)."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta

import pytest

from services.amendments.convention.domain.changes import RepealProvision, apply_text_changes
from services.amendments.convention.domain.interpretation import Interpretation, check_interpretable
from services.amendments.convention.domain.version import Version
from services.amendments.convention.errors import (
    BackDated,
    InterpretationSuperseded,
    OtherProvisionInterpreted,
    ProvisionUnknown,
)
from shared.kernel.actor import Subject
from tests.unit.amendments.texts import a_text, wording

TODAY = date(2026, 3, 10)
VERSION = Version(
    number=1, rulebook_version=1, text=apply_text_changes(a_text(), [RepealProvision("art_1")])
)
FIRST = Interpretation(
    id="itp_1",
    number=1,
    provision_id="art_4",
    convention_version=1,
    text=wording("三分之二以上含本数。"),
    reasons=wording("理由。"),
    effective_on=TODAY,
    in_own_case=False,
    issued_by=Subject("https://issuer.test", "secretary"),
    issued_at=datetime(2026, 3, 10, 4, tzinfo=UTC),
)


def test_only_provisions_in_force_can_be_interpreted_and_not_retroactively() -> None:
    check_interpretable(VERSION, "art_4", TODAY, TODAY)
    check_interpretable(VERSION, "art_2_1", TODAY + timedelta(days=9), TODAY)
    for provision in ("art_1", "art_99"):
        with pytest.raises(ProvisionUnknown):
            check_interpretable(VERSION, provision, TODAY, TODAY)
    with pytest.raises(BackDated):
        check_interpretable(VERSION, "art_4", TODAY - timedelta(days=1), TODAY)


def test_an_interpretation_can_supersede_only_a_valid_one_of_the_same_provision() -> None:
    second = replace(FIRST, id="itp_2", number=2, supersedes="itp_1")
    second.check_supersedes(FIRST)
    with pytest.raises(OtherProvisionInterpreted):
        second.check_supersedes(replace(FIRST, provision_id="art_3"))
    with pytest.raises(InterpretationSuperseded):
        second.check_supersedes(replace(FIRST, superseded_by="itp_3"))
