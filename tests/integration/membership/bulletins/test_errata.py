"""A change of the register's past corrects the bulletins that it makes false, once."""

import pytest

from deploy.demo.caller import path_of
from shared.contracts.cases import CancellationStayed
from tests.support.membership.bulletins import advance_to_next_month, bulletin_edition
from tests.support.membership.member_changes import change_particulars
from tests.support.membership.office import DAY

pytestmark = pytest.mark.asyncio(loop_scope="session")

FALSE_NAME = "国家示例监督管理局"


async def errata(office):
    """Return the number of the corrected edition and the Chinese text of each erratum, oldest first."""
    listed = await office.public.list_all("/v1/bulletins")
    editions = [await bulletin_edition(office, summary["number"]) for summary in reversed(listed)]
    return [
        (edition["erratum_of"], edition["correction"]["zh"])
        for edition in editions
        if edition["erratum_of"]
    ]


async def published_expulsion(office):
    """Expel a member and publish bulletin 1. Return the member, the decision and the erratum that would undo it."""
    unit = await office.member()
    decided = await office.cancel(unit)
    day = await office.today()
    await advance_to_next_month(office)

    text = f"原公告载明{unit.name}的成员资格于{day.year}年{day.month}月{day.day}日终止，现予更正：其成员资格从未终止。"
    return unit, decided, (1, text)


def stay_of(decided):
    return CancellationStayed(
        case_id=decided.case_id,
        member_id=decided.member_id,
        decision_number=decided.decision_number,
    )


async def decide_latest_name(office, decision):
    *_, declared = await office.registrar.list_all("/v1/declared-names")
    await office.registrar.post(f"{path_of(declared)}/{decision}")


async def test_an_expulsion_that_is_lifted_on_appeal_gets_an_erratum(office):
    _, decided, erratum = await published_expulsion(office)

    await office.deliver(office.cases, office.annulment_of(decided, "never_ceased"))

    assert await errata(office) == [erratum]


@pytest.mark.slow
async def test_an_expulsion_that_is_stayed_and_then_lifted_gets_one_erratum(office):
    _, decided, erratum = await published_expulsion(office)
    annulment = office.annulment_of(decided, "never_ceased")

    await office.deliver(office.cases, stay_of(decided), annulment, annulment)

    assert await errata(office) == [erratum]


async def test_a_readmission_needs_no_erratum_and_is_in_the_next_edition(office):
    _, decided, _ = await published_expulsion(office)
    readmission = office.annulment_of(decided, "readmitted").model_copy(
        update={"readmitted_from": await office.today()}
    )

    await office.deliver(office.cases, readmission)
    await advance_to_next_month(office)

    assert await errata(office) == []
    assert len((await bulletin_edition(office, 2))["movements"]) == 1


async def test_an_expulsion_that_is_lifted_before_the_bulletin_needs_no_erratum(office):
    unit = await office.member()
    await advance_to_next_month(office)
    decided = await office.cancel(unit)

    await office.deliver(office.cases, office.annulment_of(decided, "never_ceased"))
    await advance_to_next_month(office)

    assert await errata(office) == []
    assert (await bulletin_edition(office, 2))["movements"] == []


async def test_a_published_name_that_is_rejected_gets_an_erratum(office):
    unit = await office.member()
    await advance_to_next_month(office)
    await change_particulars(office, unit, legal_name_zh=FALSE_NAME)
    await advance_to_next_month(office)

    await decide_latest_name(office, "rejection")

    text = f"原公告所载名称“{FALSE_NAME}”未获认可，不是{unit.name}的名称。"
    assert await errata(office) == [(2, text)]


@pytest.mark.slow
async def test_a_published_name_that_is_confirmed_needs_no_erratum(office):
    unit = await office.member()
    await change_particulars(office, unit, legal_name_zh="新名有限公司")
    await advance_to_next_month(office)

    await decide_latest_name(office, "confirmation")

    assert await errata(office) == []


@pytest.mark.slow
async def test_a_name_that_is_rejected_in_time_is_never_published(office):
    unit = await office.member()
    await advance_to_next_month(office)
    await change_particulars(office, unit, legal_name_zh=FALSE_NAME)
    await office.advance(2 * DAY)

    await decide_latest_name(office, "rejection")
    await advance_to_next_month(office)

    assert FALSE_NAME not in str(await bulletin_edition(office, 2))


async def publish_errata_to(office, *numbers):
    """Publish bulletin 1, and then an erratum to each of these editions."""
    await office.member()
    await advance_to_next_month(office)
    for number in numbers:
        text = {"correction_zh": "更正", "correction_en": "Correction"}
        await office.registrar.post(f"/v1/bulletins/{number}/errata", text, expect=201)


async def errata_by_edition(office):
    return [(await bulletin_edition(office, number))["errata"] for number in (1, 2, 3, 4)]


async def test_an_erratum_marks_only_its_own_edition_and_the_original(office):
    await publish_errata_to(office, 1, 1, 3)

    assert await errata_by_edition(office) == [[2, 3, 4], [], [4], []]


async def test_an_erratum_whose_edition_is_unknown_marks_only_the_original(office):
    await publish_errata_to(office, 1, 1)

    await office.execute("""
        INSERT INTO bulletins (number, id, erratum_of, from_day, to_day, published_at, content)
        SELECT 4, 'bul_old', erratum_of, from_day, to_day, published_at, content FROM bulletins WHERE number = 3
    """)

    assert await errata_by_edition(office) == [[2, 3, 4], [], [], []]
