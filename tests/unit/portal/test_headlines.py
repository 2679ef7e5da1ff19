"""Every step that a member is told of has a headline in the inbox."""

from typing import get_args

from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.domain.procedures import INSPECTION, PROCEDURES
from services.portal.views.circulars.headlines import HEADLINES
from shared.contracts.cases import FurtherStep, Step

MEMBERS = {Capacity.PARTY, Capacity.REPORTER, Capacity.RESPONDENT, Capacity.INSPECTED}
NAMED_STEPS = {*get_args(Step), *get_args(FurtherStep)}


def test_every_action_that_a_member_can_see_is_named_in_an_event():
    actions = {
        action.value
        for procedure in PROCEDURES.values()
        for action, rule in procedure.rules.items()
        if rule.visible_to & MEMBERS and procedure is not INSPECTION
    }

    # A discontinuance is named by its outcome, a restart as an extension, and nobody is told of their own tip.
    assert actions - NAMED_STEPS <= {"discontinuance", "restart", "tip"}


def test_every_named_step_has_a_headline_unless_its_title_gives_the_date():
    assert NAMED_STEPS - HEADLINES.keys() == {"reminder", "commitment"}
