"""Queries for the contents of reports that can identify their authors."""

from collections.abc import Collection
from typing import NamedTuple

from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.reporters import Complaint, PostalSender
from shared.db.transaction import Transaction
from shared.kernel.actor import Subject

_AUTHORS_ACTIONS = ["filing", "tip", "response", "objection", "withdrawal"]
"""The entries that a report's author makes, or that an officer records for the author."""

_RELATED_FILES = """ARRAY(
    SELECT file_id FROM matters WHERE id IN (:matter, :file)
    UNION SELECT source.file_id FROM matters AS filed JOIN matters AS source ON source.id = filed.source_id
    WHERE filed.file_id = :file
)"""
"""SQL array of a matter's file, and of the files of the matters that led to its cases, also to merged ones."""

_RELATED_MATTERS = f"""ARRAY(
    SELECT id FROM matters WHERE file_id = ANY ({_RELATED_FILES})
    UNION SELECT moved.report_id FROM moved_reports AS moved JOIN matters AS filed ON filed.id = moved.case_id
    WHERE filed.file_id = :file
)"""  # noqa: S608 - only constants are inserted
"""SQL array of the matters in those files, and of the reports that have moved from the matter's file to another."""

_COMPLAINTS = f"""
    SELECT m.id, s.name, s.postal_address, own.*, ARRAY(
        SELECT holder FROM participants WHERE matter_id = m.id AND capacity IN ('reporter', 'informant')
    ) AS authors, ARRAY(
        SELECT x.title FROM exhibits AS x WHERE x.matter_id = m.id AND x.number = ANY (own.numbers)
    ) AS titles
    FROM matters AS m LEFT JOIN senders AS s ON s.matter_id = m.id, LATERAL (
        SELECT array_agg(e.number) AS numbers,
            array_agg(e.subject) FILTER (WHERE e.capacity IN ('reporter', 'informant')) AS subjects,
            array_agg(concat_ws(E'\\n', e.text, (
                SELECT string_agg(concat_ws(E'\\n', a ->> 'facts', a ->> 'citation'), E'\\n')
                FROM jsonb_array_elements(CAST(e.details AS jsonb) -> 'allegations') AS a
            ))) AS texts
        FROM docket_entries AS e WHERE e.matter_id = m.id AND e.action = ANY (:actions)
    ) AS own
    WHERE m.id LIKE 'rpt%' AND m.id = ANY ({_RELATED_MATTERS})
"""  # noqa: S608 - only constants are inserted


async def complaints_behind(tx: Transaction, matter: Matter) -> list[Complaint]:
    """Return the reports that are or were in a matter's file, or in the files of the matters that led to its cases."""
    rows = await tx.rows(
        _COMPLAINTS,
        matter=matter.id,
        file=matter.file_id,
        actions=_AUTHORS_ACTIONS,
    )
    return [
        Complaint(
            report_id=row.id,
            authors=row.authors,
            accounts=[Subject.parse(subject).sub for subject in row.subjects or ()],
            sender=PostalSender(row.name, row.postal_address) if row.name else None,
            texts=[*(row.texts or ()), *row.titles],
        )
        for row in rows
    ]


async def copies_of_authors_files(
    tx: Transaction, document_ids: Collection[str], report_ids: Collection[str]
) -> set[str]:
    """Return the ids in ``document_ids`` whose checksum is that of a file from the author of one of the reports."""
    rows = await tx.rows(
        """
        SELECT id FROM documents WHERE id = ANY (:documents) AND sha256 IN (
            SELECT d.sha256 FROM exhibits AS x
            JOIN docket_entries AS e USING (matter_id, number) JOIN documents AS d ON d.id = x.document_id
            WHERE x.matter_id = ANY (:reports) AND e.action = ANY (:actions)
        )
        """,
        documents=list(document_ids),
        reports=list(report_ids),
        actions=_AUTHORS_ACTIONS,
    )
    return {row.id for row in rows}


_UNITS = f"""
    SELECT p.holder, p.capacity = 'reported' AS is_reported
    FROM participants AS p JOIN matters AS m ON m.id = p.matter_id
    WHERE p.capacity IN ('reporter', 'informant', 'reported') AND starts_with(p.holder, 'mem_')
      AND m.id = ANY ({_RELATED_MATTERS})
"""  # noqa: S608 - only constants are inserted


class ReportedUnits(NamedTuple):
    """The ids of the units that have filed reports, and of those that the reports accuse."""

    reporters: set[str]
    reported: set[str]


async def units_behind(tx: Transaction, matter: Matter) -> ReportedUnits:
    """Return the units in the same reports as ``complaints_behind``."""
    rows = await tx.rows(
        _UNITS,
        matter=matter.id,
        file=matter.file_id,
    )
    return ReportedUnits(
        reporters={row.holder for row in rows if not row.is_reported},
        reported={row.holder for row in rows if row.is_reported},
    )
