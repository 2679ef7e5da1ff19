"""The sectors and the date against which unit tests validate member lists."""

from datetime import date

from tests.support.membership.register import SECTORS

KNOWN_SECTORS = {key: key for key in SECTORS}
TODAY = date(2026, 3, 10)
