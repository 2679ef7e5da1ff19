"""The validation error of a single field."""

from typing import NamedTuple


class FieldProblem(NamedTuple):
    """A validation error in one field, or in a whole row if ``field`` is None. The message never includes the input."""

    field: str | None
    problem: str

    def __str__(self) -> str:
        return f"{self.field}: {self.problem}" if self.field else self.problem
