"""How the organ contacts the person who filed a report (Art. 22)."""

import pytest

from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.procedures import REPORT
from services.cases.docket.domain.reporters import BY_POST, PostalSender, addresses_to_notify
from shared.kernel.actor import Subject
from tests.unit.cases.examples import OFFICER, A, a_matter

WANG = Subject("https://id.example", "wang@home.example")


@pytest.mark.parametrize(
    ("holder", "action", "author", "told"),
    [
        (str(WANG), Action.QUESTION, OFFICER, [WANG.sub]),
        (str(WANG), Action.ANSWER, None, [WANG.sub]),
        (str(WANG), Action.RESPONSE, WANG, []),
        (str(WANG), Action.OPENING, OFFICER, []),
        ("https://id.example 4711", Action.ANSWER, None, []),
        (BY_POST, Action.ANSWER, None, []),
        (A, Action.ANSWER, None, []),
    ],
)
def test_reporter_with_an_email_address_is_notified_of_messages_from_others(
    holder: str, action: Action, author: Subject | None, told: list[str]
) -> None:
    report = a_matter(REPORT, {holder: Capacity.INFORMANT})
    assert addresses_to_notify(report, REPORT.rules[action].visible_to, author) == told


def test_the_street_of_a_sender_is_secret_but_not_the_town() -> None:
    assert PostalSender("王芳", "北京市\n东城区示例街1号").secrets == {"王芳", "东城区示例街1号"}
