"""Founders and their signatures, for unit tests of the founding."""

from datetime import UTC, date, datetime, timedelta

from stdnum.cn import uscc

from services.amendments.founding.domain.founding import Founding
from shared.kernel.actor import Subject
from shared.kernel.rulebook import REFERENCE_RULEBOOK

NOW = datetime(2026, 3, 10, 4, tzinfo=UTC)
TODAY = date(2026, 3, 10)


def person(name: str) -> Subject:
    return Subject("https://issuer.test", name)


def an_identifier(place: int) -> str:
    body = f"91110108{place:09d}"
    return body + uscc.calc_check_digit(body)


def sign_founding(founding: Founding, name: str, days: int = 0) -> bool:
    return founding.sign(
        person(name),
        rulebook=REFERENCE_RULEBOOK,
        now=NOW + timedelta(days=days),
        today=TODAY + timedelta(days=days),
    )
