"""Types for query parameters. A filter form sends its empty fields too, and these count as absent."""

from datetime import date, datetime
from typing import Annotated

from pydantic import BeforeValidator

from shared.kernel.names import normalize_pasted

_BLANK_IS_NONE = BeforeValidator(lambda value: value or None)
_PLAIN_DIGITS = BeforeValidator(lambda value: normalize_pasted(str(value or "")).strip() or None)

OptionalDate = Annotated[date | None, _BLANK_IS_NONE]
OptionalDateTime = Annotated[datetime | None, _BLANK_IS_NONE]
OptionalInt = Annotated[int | None, _PLAIN_DIGITS]
OptionalBool = Annotated[bool | None, _BLANK_IS_NONE]
