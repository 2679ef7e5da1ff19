"""The header rows of the spreadsheets of all lists."""

from typing import get_args

from pydantic import BaseModel

from deploy.service_definitions import services
from shared.http.lists.column_order import in_order, released_headers
from shared.http.lists.lists_as_sheets import declared_columns

COMMENT = "# Recorded from the release; do not edit. Each line is: operation | header row of its spreadsheet\n"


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
    return COMMENT + "".join(f"{name} | {' '.join(row)}\n" for name, row in sorted(rows.items()))


def header_row(operation: str, page: type[BaseModel]) -> list[str]:
    """Return the columns of a list's spreadsheet that do not depend on the rows, for recording a release."""
    (view,) = get_args(page.model_fields["items"].annotation)
    return in_order(declared_columns(view), released_headers().get(operation, ()))
