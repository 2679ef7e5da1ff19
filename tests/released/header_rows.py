"""The header rows of the spreadsheets of all lists."""

from typing import get_args

from pydantic import BaseModel

from deploy.service_definitions import services
from shared.http.lists.column_order import column_order
from shared.http.lists.lists_as_sheets import declared_columns

COMMENT = "# Recorded from the release; do not edit. Each line is: operation; patterns of the leading columns; groups of its header row\n"


def header_rows():
    """Return the current header row of each list, by operation."""
    return {
        route.name: header_row(route.name, route.response_model)
        for service in services()
        for router in service.all_routers()
        for route in router.routes
        if route.is_list
    }


def as_file(rows):
    """Return the text of ``released_columns.txt``, in which the new columns of each list are one more group."""
    lines = [COMMENT]
    for operation, row in sorted(rows.items()):
        order = column_order(operation)
        groups = [[name for name in group if name in row] for group in order.groups]
        if new_columns := [name for name in row if name not in order.header]:
            groups.append(new_columns)
        parts = [operation, order.leading.replace("|", " "), *map(" ".join, groups)]
        lines.append("; ".join(parts) + "\n")
    return "".join(lines)


def header_row(operation: str, page: type[BaseModel]) -> list[str]:
    """Return the columns of a list's spreadsheet that do not depend on the rows, for recording a release."""
    (view,) = get_args(page.model_fields["items"].annotation)
    declared = declared_columns(view)
    released = column_order(operation)
    return sorted(declared, key=lambda name: released.rank(name, declared))
