"""SQL for keyset pagination. ``shared.http.lists.paging`` adds the cursors."""

from functools import cached_property
from typing import Any

from sqlalchemy import ColumnElement, Row, Select, Text, bindparam, cast, tuple_


def paginated[S: Select[*tuple[Any, ...]]](
    statement: S, *columns: ColumnElement[Any], descending: bool = False, revision: str = ""
) -> S:
    """Order ``statement`` by ``columns`` and mark it for keyset pagination with ``Pager.page``.

    The columns must never be null, and the last one must be unique. They are also stored in a custom execution option,
    because ``Select`` has no public API for reading its ordering.

    Give the order a new ``revision`` when its columns change, so that the cursors of other releases are rejected.
    """
    ordered = statement.order_by(*(column.desc() if descending else column for column in columns))
    return ordered.execution_options(keyset=(columns, descending, revision))


class Keyset:
    """Builds the first-page and next-page queries for a statement prepared with ``paginated``.

    A position is the list of a row's sort column values, as strings.
    """

    def __init__(self, statement: Select[Any]) -> None:
        """Build the query for the first page, and locate the sort columns whose values make up a cursor."""
        options = statement.get_execution_options()
        if "keyset" not in options:
            raise TypeError("order the statement with paginated()")
        self._sort_columns, self._descending, self.revision = options["keyset"]

        # A cursor needs every sort column, so those that the statement does not select are added.
        selected = list(statement.selected_columns)
        unselected = [
            column
            for column in self._sort_columns
            if not any(column is other for other in selected)
        ]
        all_columns = [*selected, *unselected]
        self._sort_indexes = [
            next(index for index, other in enumerate(all_columns) if other is column)
            for column in self._sort_columns
        ]

        self.parameters = [f"position_{number}" for number in range(len(self._sort_columns))]
        self.first_page = statement.add_columns(*unselected).limit(bindparam("limit"))

    @cached_property
    def next_page(self) -> Select[Any]:
        """The query for the page after a given position, which is bound to the names in ``parameters``."""
        position = tuple_(
            *(
                cast(bindparam(name, type_=Text), column.type)
                for name, column in zip(self.parameters, self._sort_columns, strict=True)
            )
        )
        row = tuple_(*self._sort_columns)
        return self.first_page.where(row < position if self._descending else row > position)

    def position_of(self, row: Row[Any]) -> list[str]:
        """Return the row's sort column values as strings, for use in a pagination cursor."""
        return [str(row[index]) for index in self._sort_indexes]
