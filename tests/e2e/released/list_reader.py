"""A script that reads a folder of member lists with the code on ``PYTHONPATH``, and prints the members as JSON.

It calls the readers directly, because a thousand imports through the API would take minutes. Their modules differ
between releases, so they are imported where they are used.
"""

import json
import sys
from dataclasses import asdict
from datetime import date
from pathlib import Path

from shared import VERSION

TODAY = date(2026, 3, 10)
SECTORS = {"应用服务": "application_service", "接入服务": "access_service"}


def rows_in_0_2(file, has_extras):
    from services.membership.usecases import imports

    (reader,) = (
        read
        for media_type, read in imports.READERS.items()
        if ("csv" in media_type) == (file.suffix == ".csv")
    )
    try:
        table = imports.found_table(list(imports.filled_rows(reader(file.read_bytes(), []))))
    except imports.MemberListUnreadable:
        return []
    if has_extras:
        table = imports.with_extras(table)
    return list(imports.checked_rows(table, TODAY, SECTORS))


def rows_since_0_3(file, has_extras):
    from services.membership.imports.domain.extras import with_extras
    from services.membership.imports.domain.member_list import validate_member_rows
    from shared.lists.doubts import NO_ANSWERS
    from shared.lists.files.formats import media_type_of, open_sheets
    from shared.lists.limits import ListUnreadable
    from shared.lists.sheets import select_tables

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
    read = rows_in_0_2 if VERSION.startswith("0.2.") else rows_since_0_3
    rows = read(file, has_extras)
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
