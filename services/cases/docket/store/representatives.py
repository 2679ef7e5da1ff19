"""Decides whether a mandate to represent a party excludes an officer from the party's matter.

A unit can appoint anybody without their consent. So a mandate excludes an officer for good only if it shows that they
are one of the unit's own people.
"""

from sqlalchemy import text

from shared.db.transaction import Reader
from shared.kernel.actor import Subject
from shared.stores.officers.disclaimers import disclaimed_by
from shared.stores.officers.officers import appointed_at

_ENDS_AT = "coalesce(least(m.valid_until, m.removed_at), 'infinity')"


def _mandates_of(person: str) -> str:
    """Return the SQL query for the mandates ``m`` that the row alias ``person`` has or had from the matter's units."""
    return f"""
        SELECT FROM roster_mandates AS m
        WHERE m.member_id = ANY (matters.units)
          AND m.subject IN ({person}.subject, split_part({person}.subject, ' ', 1) || ' ' || {person}.account)
    """


def belongs_to_a_party(person: str) -> str:
    """Return an SQL condition: the officer ``person`` (a table alias) belongs to a unit that is involved in the matter.

    They have held a mandate to act for the unit since the matter was opened, and either got it before they became an
    officer, or have made a docket entry with it. Recording the unit's letter does not count.

    If it is unknown when they became an officer, the opening of the matter stands in for that time until they disclaim
    the mandate. An external person appointed for one case (``only_case``) then counts as belonging to the unit, because
    the appointment alone would show them the reporter.
    """
    given_at = "coalesce(m.recorded_at, m.valid_from)"
    return f"""EXISTS (
        {_mandates_of(person)} AND {_ENDS_AT} > matters.created_at AND (
            coalesce(
                {given_at} <= {appointed_at(f"{person}.subject")},
                {person}.only_case IS NOT NULL
                OR {given_at} <= matters.created_at AND m.member_id NOT IN ({disclaimed_by(f"{person}.subject")})
            )
            OR EXISTS (
                SELECT FROM participants AS party JOIN docket_entries AS made USING (matter_id)
                WHERE party.holder = m.member_id AND made.member_id = m.member_id AND made.subject = m.subject
                  AND made.entered_at >= m.valid_from AND made.details ->> 'received_on' IS NULL
            )
        )
    )"""


_IS_EXCLUDED = text(
    f"""
    SELECT {belongs_to_a_party("person")} OR EXISTS (
        {_mandates_of("person")} AND m.valid_from <= procedure_now() AND {_ENDS_AT} > procedure_now()
          AND m.member_id NOT IN ({disclaimed_by("person.subject")})
    )
    FROM matters, (
        SELECT subject, account, only_case
        FROM (SELECT CAST(:subject AS text)) AS asked (subject) LEFT JOIN officers USING (subject)
    ) AS person
    WHERE matters.id = :matter_id
    """  # noqa: S608 - constants
)


async def represents_a_party(db: Reader, subject: Subject, matter_id: str) -> bool:
    """Check whether a person belongs to a unit of the matter, or holds a mandate of one and has not disclaimed it."""
    return bool(await db.value(_IS_EXCLUDED, subject=str(subject), matter_id=matter_id))
