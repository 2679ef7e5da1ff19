"""No effective date is promised for an amendment that cannot be published."""

from datetime import date

import pytest

from services.amendments.convention.domain.changes import (
    BaseVersion,
    InsertProvision,
    ProposalContent,
    apply_text_changes,
)
from services.amendments.convention.domain.provision import ConventionText
from services.amendments.convention.domain.version import Version
from services.amendments.convention.errors import ChangesNotApplicable
from services.amendments.proposals.domain.promulgation import Promulgation
from services.amendments.proposals.domain.rebasing import Amendment
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from tests.unit.amendments.texts import provision, wording


def test_an_adopted_amendment_whose_cited_number_is_taken_has_no_first_day() -> None:
    day = date(2027, 5, 6)
    origin = ConventionText((provision("art_1", None, wording("守法。")),), wording("公约"))
    text = apply_text_changes(origin, [InsertProvision("art_2", wording("不得诱导充值。"))])
    citing = ProposalContent((InsertProvision("art_2", wording("第二条适用于直播。")),), (), {}, {})
    promulgation = Promulgation(
        Amendment(citing, origin),
        BaseVersion(2, text, REFERENCE_RULEBOOK),
        [Version(number=2, rulebook_version=1, in_force_on=day, text=text)],
    )

    with pytest.raises(ChangesNotApplicable):
        promulgation.first_day(day)
