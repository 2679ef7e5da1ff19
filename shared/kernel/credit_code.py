"""Validation of the Chinese unified social credit code (GB 32100-2015), which identifies a legal entity."""

import re

from stdnum.cn import uscc

from shared.kernel.names import normalize_pasted

LENGTH = 18
_FORMAT = re.compile(r"[0-9A-HJ-NPQRTUWXY]{2}[0-9]{6}[0-9A-HJ-NPQRTUWXY]{10}")
"""The format of a credit code: registering department, organization type, region, organization code, check digit."""

_SEPARATORS = re.compile(r"[\s'\"=‘’“”`·•・‧-]+")
"""Separators and quotes that people and spreadsheet programs put in and around a code."""


def normalize_code(text: str) -> str:
    """Normalize a code for storage and comparison: apply NFKC, uppercase it, and remove spaces, dashes and quotes."""
    return _SEPARATORS.sub("", normalize_pasted(text)).upper()


def identifier_error(number: str) -> str | None:
    """Return the reason why the normalized ``number`` is not a valid credit code, or None if it is valid."""
    if not number:
        return "missing"
    if len(number) != LENGTH:
        return "length"
    if not _FORMAT.fullmatch(number):
        return "characters"
    return None if uscc.calc_check_digit(number) == number[-1] else "check digit"
