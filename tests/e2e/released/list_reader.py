"""A script that reads a folder of member lists with the code on ``PYTHONPATH``, and prints the members as JSON.

It calls the readers directly, because a thousand imports through the API would take minutes.
"""

import json
import sys
from dataclasses import asdict
from datetime import date
from pathlib import Path

from services.membership.imports.domain.extras import with_extras
from services.membership.imports.domain.member_list import validate_member_rows
from shared.lists.doubts import NO_ANSWERS
from shared.lists.files.formats import media_type_of, open_sheets
from shared.lists.limits import ListUnreadable
from shared.lists.sheets import select_tables

TODAY = date(2026, 3, 10)
SECTORS = {"应用服务": "application_service", "接入服务": "access_service"}


def rows_in(file, has_extras):
    data = file.read_bytes()
    try:
        tables = select_tables(open_sheets(data, media_type_of(data)), NO_ANSWERS).tables
    except ListUnreadable:
        return []
    if has_extras:
        tables = [with_extras(table) for table in tables]
    return list(validate_member_rows(tables, TODAY, SECTORS))


def members_in(file, has_extras):
    """Return the members of a list. A refused list has none."""
    rows = rows_in(file, has_extras)
    if any(row.problems for row in rows):
        return []
    return [
        {
            "identifier": row.entry.identifier,
            "acceded_on": row.entry.acceded_on.isoformat(),
            "extras": row.entry.extras,
            **asdict(row.entry.particulars),
        }
        for row in rows
        if row.entry
    ]


if __name__ == "__main__":
    members = {
        file.name: {
            "plain": members_in(file, has_extras=False),
            "with_extras": members_in(file, has_extras=True),
        }
        for file in Path(sys.argv[1]).iterdir()
    }
    json.dump(members, sys.stdout)
