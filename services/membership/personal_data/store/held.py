"""Finds the personal data that the service holds. Each kind of location that can be erased has its own query.

They select ``_COLUMNS``, and read the person from ``asked``. ``over_at`` is the time at which the data's purpose ended.
"""

import json
from collections.abc import Sequence

from services.membership.personal_data.domain.contacts import with_contacts
from services.membership.personal_data.domain.held import (
    CONTACT_PART,
    ENTRUSTED_PART,
    WHOLE_APPLICATION,
    DataLocation,
    HeldData,
)
from services.membership.personal_data.store.contacts import find_contact_versions
from services.membership.personal_data.store.erasure import is_not_erased
from services.membership.personal_data.tables import open_matters
from services.membership.register.store.periods import retained_from
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Subject
from shared.kernel.personal import PersonalDataFinding, PlaceKind
from shared.stores.personal_data.finding import findings_from_rows, person_params, with_audit_log

_COLUMNS = "kind, id, version, member_id, unit, is_contact_mandate, over_at, found, is_basis"

_APPLICATIONS = f"""
    SELECT 'application', a.id, part, NULL, a.particulars, false,
           CASE WHEN status NOT IN ('submitted', 'returned', 'approved') THEN updated_at END,
           CASE part
               WHEN {CONTACT_PART} THEN contact
               WHEN {ENTRUSTED_PART} THEN jsonb_build_object('account', sub, 'name', e.name)
               ELSE CASE WHEN is_contact AND NOT is_basis THEN contact ELSE '{{}}' END || jsonb_build_object(
                   'account', sub, 'name', coalesce(e.name, CASE WHEN subject = applicant THEN clerk ->> 'name' END),
                   'legal_representative', particulars ->> 'legal_representative',
                   'remark', CASE WHEN subject = applicant THEN remark END,
                   'documents', (SELECT string_agg(title, '; ' ORDER BY id) FROM application_documents
                                 WHERE application_id = a.id AND subject = applicant))
           END, part = {WHOLE_APPLICATION} AND is_basis
    FROM asked, applications AS a,
         LATERAL (SELECT
             coalesce(subject IN (applicant, legal_representative_subject), false) AS is_own,
             particulars ->> 'contact_email' <> ''
                 AND (subject = applicant OR address = lower(particulars ->> 'contact_email')) AS is_contact,
             jsonb_build_object('contact_email', particulars ->> 'contact_email',
                                'contact_phone', particulars ->> 'contact_phone') AS contact,
             NOT is_all AND status = 'acceded' AND EXISTS (
                 SELECT FROM periods WHERE member_id = a.member_id AND ended_at IS NULL) AS is_basis) AS c,
         LATERAL (SELECT min(one ->> 'name') AS name FROM json_array_elements(entrusted) AS one
                  WHERE one #>> '{{subject,issuer}}' = issuer AND one #>> '{{subject,sub}}' = sub) AS e,
         LATERAL (VALUES ({WHOLE_APPLICATION}, is_all OR is_own), ({CONTACT_PART}, is_contact),
                         ({ENTRUSTED_PART}, e.name IS NOT NULL)) AS parts (part, is_theirs)
    WHERE {is_not_erased("applicant")} AND is_theirs AND (part = {WHOLE_APPLICATION} OR is_basis OR NOT is_own)
"""  # noqa: S608 - only constants are inserted
"""A row for each part of an application that concerns the person.

``is_basis`` marks the application on which a running membership rests. It protects the application from deletion
requests, but not from retention periods, which are the association's own decision.
"""

_MANDATES = f"""
    SELECT 'mandate', m.id, 0, m.member_id, NULL, is_contact AND lower(name) <> lower(sub),
           least(valid_until, removed_at, {retained_from("p")}), jsonb_build_object('name', name), false
    FROM asked, mandates AS m JOIN periods AS p ON p.id = m.period_id
    WHERE kind = 'entrusted' AND name <> '' AND (is_all OR m.subject = asked.subject)
"""  # noqa: S608 - only constants are inserted

_INVITATIONS = f"""
    SELECT 'invitation', c.id, 0, member_id, NULL, false, least(used_at, superseded_at, expires_at),
           jsonb_build_object('name', invitation ->> 'name', 'account', sub), false
    FROM asked, claim_codes AS c
    WHERE (invitation ->> 'name' <> '' OR {is_not_erased("c.subject")})
      AND (is_all OR c.subject = asked.subject OR invitation #>> '{{subject,sub}}' = sub OR EXISTS (
          SELECT FROM mandates AS m WHERE m.member_id = c.member_id AND m.subject = asked.subject
                                      AND m.name = invitation ->> 'name' AND used_at IS NOT NULL))
"""  # noqa: S608 - only constants are inserted

_HELD = f"""
    WITH asked AS (
        SELECT CAST(:subject AS text) AS subject, lower(CAST(:address AS text)) AS address,
               CAST(:issuer AS text) AS issuer, CAST(:sub AS text) AS sub, CAST(:all AS boolean) AS is_all,
               coalesce(CAST(:now AS timestamptz), procedure_now()) AS now
    ), held ({_COLUMNS}) AS (
        {_APPLICATIONS} UNION ALL {_MANDATES} UNION ALL {_INVITATIONS}
    )
    SELECT kind, id, version, member_id, is_contact_mandate, is_basis, CAST(jsonb_strip_nulls(found) AS text) AS found,
           CASE WHEN over_at <= now THEN CAST(timezone(:zone, over_at) AS date) END AS over_on,
           coalesce(unit ->> 'legal_name_zh', legal_name_zh) AS unit_zh,
           coalesce(unit ->> 'legal_name_en', legal_name_en) AS unit_en,
           EXISTS (SELECT FROM open_matters AS o WHERE o.member_id = held.member_id) AS has_open_matter
    FROM asked, held LEFT JOIN LATERAL (
        SELECT legal_name_zh, legal_name_en FROM particulars AS n WHERE n.member_id = held.member_id
        ORDER BY is_pending, valid_from DESC, entered_version DESC LIMIT 1
    ) AS named ON true
    ORDER BY kind, id, version
"""  # noqa: S608 - only constants are inserted


async def find_records(
    db: Reader, subject: Subject | None = None, address: str | None = None
) -> list[HeldData]:
    """Return the applications, mandates and invitations with the data of an account or e-mail address.

    If both are None, the data of all people is returned. For a single person, an application includes only that
    person's own data, unless they submitted it.
    """
    rows = await db.rows(
        _HELD,
        subject=str(subject) if subject else None,
        issuer=subject.issuer if subject else None,
        sub=subject.sub if subject else None,
        address=address,
        all=subject is None and address is None,
    )
    return [
        HeldData(
            place=DataLocation(PlaceKind(row.kind), row.id, row.version),
            path=f"members/{row.member_id}" if row.member_id else f"applications/{row.id}",
            unit_zh=row.unit_zh,
            unit_en=row.unit_en,
            values=json.loads(row.found),
            over_on=row.over_on,  # when the data went out of use
            member_id=row.member_id,
            is_contact_mandate=bool(row.is_contact_mandate),
            is_basis=row.is_basis,  # the application through which a current member joined
            has_open_matter=row.has_open_matter,
        )
        for row in rows
    ]


async def find_held_data(db: Reader) -> list[HeldData]:
    """Return the stored personal data of all people that can eventually be deleted."""
    return with_contacts(await find_records(db), await find_contact_versions(db))


_PERMANENT_DATA = with_audit_log("""
    SELECT CASE kind WHEN 'legal_representative' THEN kind ELSE 'account' END, 'members/' || member_id, 'record',
           json_build_object('account', CAST(:sub AS text), 'name', CASE WHEN kind <> 'entrusted' THEN name END,
                             'valid_from', valid_from, 'valid_until', least(valid_until, removed_at))
    FROM mandates WHERE subject = :subject
    UNION ALL
    SELECT 'officer', 'officers/' || id, 'record', json_build_object('account', account, 'name', name)
    FROM officers WHERE subject = :subject OR account = :address
    UNION ALL
    SELECT 'founding', 'founding', 'record', json_build_object('contact_email', contact_email)
    FROM periods JOIN particulars USING (member_id)
    WHERE basis = 'founding' AND entered_version = opened_version AND lower(contact_email) = :address
""")


async def find_permanent_data(
    db: Reader, subject: Subject | None, address: str | None
) -> list[PersonalDataFinding]:
    """Return the data about a person that is retained permanently as part of the association's records."""
    return findings_from_rows(await db.rows(_PERMANENT_DATA, **person_params(subject, address)))


async def replace_open_matters(tx: Transaction, service: str, member_ids: Sequence[str]) -> None:
    """Replace the stored list of former members that have an open matter in ``service``."""
    await tx.run("DELETE FROM open_matters WHERE service = :service", service=service)
    await tx.add(
        open_matters, *({"service": service, "member_id": member_id} for member_id in member_ids)
    )
