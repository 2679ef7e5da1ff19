"""Reads the versions of members' contact details."""

from collections.abc import Collection

from services.membership.personal_data.domain.contacts import ContactVersion
from services.membership.personal_data.domain.held import CONTACT_FIELDS
from services.membership.register.store.periods import details_annulled_at, is_real, retained_from
from shared.db.rows import from_row
from shared.db.transaction import Reader

_VERSIONS = f"""
    WITH asked AS (SELECT coalesce(CAST(:now AS timestamptz), procedure_now()) AS now), units AS (
        SELECT member_id, CASE WHEN every(ended_at IS NOT NULL) THEN coalesce(
            max(ended_at) FILTER (WHERE {is_real("periods")}), max({retained_from("periods")})) END AS left_at
        FROM periods
        WHERE CAST(:all AS boolean) OR member_id = ANY (:member_ids)
           OR member_id IN (SELECT member_id FROM particulars WHERE lower(contact_email) = ANY (:addresses))
        GROUP BY member_id
    )
    SELECT member_id, entered_version AS version, contact_person, contact_email, contact_phone, legal_representative,
           unit_zh, unit_en,
           coalesce(valid_until > CAST(timezone(:zone, least(now, left_at)) AS date), true)
               OR entered_version IS NOT DISTINCT FROM last_version AS is_present,
           greatest(valid_until, annulled_on) AS replaced_on,
           CASE WHEN left_at <= now THEN greatest(CAST(timezone(:zone, left_at) AS date), annulled_on) END AS left_on,
           valid_until IS NOT DISTINCT FROM valid_from AS is_interim,
           EXISTS (SELECT FROM deletions AS d
                   WHERE kind = 'contact' AND d.id = p.member_id AND d.version = entered_version
                     AND field <> 'contact_email' AND deleted_at IS NOT NULL) AS was_erased,
           EXISTS (SELECT FROM open_matters AS o WHERE o.member_id = p.member_id) AS has_open_matter,
           (SELECT text FROM extras AS e WHERE e.member_id = p.member_id AND name = 'contact_person') AS shown_person,
           ARRAY(SELECT name FROM mandates AS m JOIN periods AS held ON held.id = m.period_id
                 WHERE m.member_id = p.member_id AND kind = 'entrusted' AND held.ending_id IS NULL
                   AND coalesce(least(m.valid_until, removed_at) > now, true)) AS representatives
    FROM asked, units JOIN particulars AS p USING (member_id),
         LATERAL (SELECT CAST(timezone(:zone, {details_annulled_at("p")}) AS date) AS annulled_on) AS annulment,
         LATERAL (SELECT legal_name_zh AS unit_zh, legal_name_en AS unit_en FROM particulars AS n
                  WHERE n.member_id = p.member_id
                  ORDER BY is_pending, valid_from DESC, entered_version DESC LIMIT 1) AS named,
         LATERAL (SELECT (
             SELECT own.entered_version FROM particulars AS own
             WHERE own.member_id = p.member_id AND own.valid_from <= CAST(timezone(:zone, left_at) AS date)
               AND NOT own.is_pending AND {details_annulled_at("own")} IS NULL
             ORDER BY own.valid_from DESC, own.entered_version DESC LIMIT 1) AS last_version) AS leaving
    ORDER BY member_id, entered_version
"""  # noqa: S608 - only constants are inserted
"""``last_version`` is the version with which a unit left, even if an annulled entry replaced it on that day."""


async def find_contact_versions(
    db: Reader, addresses: Collection[str] | None = None, member_ids: Collection[str] = ()
) -> list[ContactVersion]:
    """Return all versions of the members that ever had one of ``addresses``, and of ``member_ids``.

    If ``addresses`` is None, those of all members are returned.
    """
    rows = await db.rows(
        _VERSIONS,
        all=addresses is None,
        addresses=[address.lower() for address in addresses or ()],
        member_ids=list(member_ids),
    )
    return [
        from_row(
            ContactVersion,
            row,
            texts={field: text for field in CONTACT_FIELDS if (text := getattr(row, field))},
        )
        for row in rows
    ]
