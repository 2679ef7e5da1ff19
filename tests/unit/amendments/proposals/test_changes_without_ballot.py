"""Changes without a ballot: misprint corrections, resolutions of a meeting, and their public record (Art. 27)."""

import json
from dataclasses import replace
from datetime import UTC, date, datetime
from random import Random
from zoneinfo import ZoneInfo

import pytest

from deploy import verify, verify_entry
from services.amendments.convention.domain.changes import (
    BaseVersion,
    ProposalContent,
    RepealProvision,
    ReplaceProvision,
)
from services.amendments.convention.domain.headings import ProvisionKind
from services.amendments.convention.domain.provision import Provision
from services.amendments.proposals import errors
from services.amendments.proposals.domain.entry import (
    ONE_MEMBER,
    ChangeWithoutBallot,
    Meeting,
    check_misprint,
)
from services.amendments.proposals.domain.entry_record import entry_record, seal_of_entry
from services.amendments.proposals.domain.proposal import Proposal
from services.amendments.proposals.domain.tally import RequiredShare, Tally
from shared.kernel.actor import Subject
from shared.kernel.ratio import Ratio
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from tests.unit.amendments.texts import a_text

TODAY = date(2027, 3, 10)
TWO_THIRDS = RequiredShare.of(REFERENCE_RULEBOOK, "amendment.adoption")
MEETING = Meeting(date(2027, 3, 1), 20, 3, 1, "成员大会")


def base_with_text(words: str) -> BaseVersion:
    article = Provision("art_1", ProvisionKind.ARTICLE, "1", None, {"zh": words, "en": None})
    return BaseVersion(1, replace(a_text(), provisions=(article,)), REFERENCE_RULEBOOK)


def reworded(words: str) -> ProposalContent:
    return ProposalContent(
        (ReplaceProvision("art_1", {"zh": words}),), (), {"zh": "更正"}, {"zh": "错字"}
    )


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("应当在三十日内答付。\n不得泄漏。", "应当在三十日内答复。\n不得泄露。"),
        ("Members anser within ten days, for all.", "Members answer within ten days to all."),
        ("文" * 20_000, "甲" * 5 + "文" * 19_995),
        ("甲", "甲" + "乙" * 10),
    ],
    ids=range(4),
)
def test_a_few_characters_are_a_misprint(before: str, after: str) -> None:
    check_misprint(reworded(after), base_with_text(before))


@pytest.mark.parametrize(
    ("before", "after", "refusal"),
    [
        ("三十日内答复。", "三日内答复。", errors.MisprintInNumber),
        ("费率为1.5%。", "费率为15%。", errors.MisprintInNumber),
        ("within fifteen days", "within fifty days", errors.MisprintInNumber),
        ("不超过10⁴CFU/g。", "不超过10⁵CFU/g。", errors.MisprintInNumber),
        ("误差为10⁻⁶。", "误差为10⁶。", errors.MisprintInNumber),
        ("不得检出SO₂。", "不得检出SO₃。", errors.MisprintInNumber),
        ("two thirds", "two fifths", errors.MisprintInNumber),
        ("within eighty days", "within eight days", errors.MisprintInNumber),
        ("成员不得转让。", "成员得转让。", errors.MisprintInMeaning),
        ("成员应当答复。", "成员可以答复。", errors.MisprintInMeaning),
        ("三日内答复。", "三年内答复。", errors.MisprintInMeaning),
        ("十家以上", "十家以下", errors.MisprintInMeaning),
        ("Members shall not sell.", "Members shall now sell.", errors.MisprintInMeaning),
        ("Members must answer.", "Members may answer.", errors.MisprintInMeaning),
        ("within ten days", "within ten years", errors.MisprintInMeaning),
        ("甲", "甲" + "乙" * 11, errors.MisprintTooLarge),
        ("甲。", "甲。\n乙。", errors.NotAMisprint),
    ],
)
def test_numbers_paragraphs_and_longer_changes_need_a_ballot(
    before: str, after: str, refusal: type[Exception]
) -> None:
    with pytest.raises(refusal):
        check_misprint(reworded(after), base_with_text(before))


def test_a_second_language_does_not_hide_a_change_of_an_english_text() -> None:
    article = Provision("art_1", ProvisionKind.ARTICLE, "1", None, {"en": "Members anser."})
    text = replace(a_text(), titles={"en": "Code"}, provisions=(article,))

    def check(**texts: str) -> None:
        change = ReplaceProvision("art_1", {"zh": texts.get("zh"), "en": texts["en"]})
        check_misprint(
            replace(reworded(""), changes=(change,)), BaseVersion(1, text, REFERENCE_RULEBOOK)
        )

    check(en="Members answer.")
    with pytest.raises(errors.NotAMisprint):
        check(zh="Members answer.", en="The secretary decides everything.")


def test_a_repeal_is_not_a_misprint() -> None:
    with pytest.raises(errors.NotAMisprint):
        check_misprint(
            replace(reworded(""), changes=(RepealProvision("art_1"),)), base_with_text("甲")
        )


def test_misprint_correction_may_change_at_most_ten_characters() -> None:
    random = Random(1)
    for _ in range(100):
        before = random.choices("甲乙丙", k=40)
        after = list(before)
        for slip in range(1, 12):
            place = random.choice([n for n, one in enumerate(after) if one != "错"])
            after[place : place + random.randrange(2)] = "错"
            if slip == 10:
                check_misprint(reworded("".join(after)), base_with_text("".join(before)))
        with pytest.raises(errors.MisprintTooLarge):
            check_misprint(reworded("".join(after)), base_with_text("".join(before)))


@pytest.mark.parametrize(
    ("meeting", "members", "refusal"),
    [
        (MEETING, 31, errors.MajorityMissed),
        (MEETING, 23, errors.CountImpossible),
        (MEETING, 0, errors.CountImpossible),
        (replace(MEETING, held_on=date(2027, 3, 11)), 30, errors.MeetingDayImpossible),
        (replace(MEETING, held_on=date(2026, 3, 9)), 30, errors.MeetingDayImpossible),
        (replace(MEETING, held_on=date.max), 30, errors.MeetingDayImpossible),
    ],
)
def test_meeting_needs_a_valid_date_and_the_majority_of_all_members(
    meeting: Meeting, members: int, refusal: type[Exception]
) -> None:
    assert MEETING.to_tally(30, TWO_THIRDS, TODAY) == Tally(30, 20, 3, 1, 20, reached=True)
    with pytest.raises(refusal):
        meeting.to_tally(members, TWO_THIRDS, TODAY)


def test_new_members_do_not_raise_the_objection_threshold() -> None:
    entry = ChangeWithoutBallot(
        MEETING, MEETING.to_tally(30, TWO_THIRDS, TODAY), 2, Ratio(1, 10), 3
    )
    assert [entry.needed_of(members) for members in (300, 30, 20, 0)] == [3, 3, 2, 1]


def sealed_meeting_record() -> tuple[bytes, str]:
    """Return the public record of a meeting's resolution, and its seal."""
    now, by = datetime(2027, 3, 10, tzinfo=UTC), Subject("issuer", "li")
    draft, base = reworded("乙"), base_with_text("甲")
    proposal = Proposal.submit(
        "prp_1", by, None, draft, base, REFERENCE_RULEBOOK, now=now, zone=ZoneInfo("UTC")
    )
    proposal.settle(
        ChangeWithoutBallot(MEETING, MEETING.to_tally(30, TWO_THIRDS, TODAY), 1, ONE_MEMBER, 1), now
    )
    proposal.seal = seal_of_entry(proposal)
    return entry_record(proposal), proposal.seal


def test_verifier_accepts_a_meeting_record_and_reports_no_votes_to_recount() -> None:
    record, seal = sealed_meeting_record()
    reformatted = json.dumps(json.loads(record)).encode()

    is_valid, lines = verify_entry.run(reformatted, seal)

    assert is_valid
    assert "no votes to recount" in lines[0]
    assert "2027-03-01 by one officer" in lines[1]


def test_verifier_detects_a_wrong_seal_a_changed_count_and_a_missing_tally() -> None:
    record, _ = sealed_meeting_record()

    assert not verify_entry.run(record, "0" * 64)[0]
    _, errors = verify_entry.run(record.replace(b'"for":20', b'"for":19'))
    assert len(errors[1:]) == 2
    assert not verify_entry.run(record.replace(b'"tally"', b'"other"'))[0]


def test_the_ballot_verifier_alone_does_not_accept_a_meeting_record() -> None:
    record, _ = sealed_meeting_record()

    is_valid, (line,) = verify.run(record)

    assert is_valid is False
    assert "no votes to recount" in line
