"""The identifier of a legal entity: the Chinese unified social credit code (GB 32100-2015)."""

import re

from stdnum.cn import uscc

from shared.kernel.names import retyped

LENGTH = 18
_FORM = re.compile(r"[0-9A-HJ-NPQRTUWXY]{2}[0-9]{6}[0-9A-HJ-NPQRTUWXY]{10}")
"""The registering department, the kind of organisation, the region, the organisation and the check digit."""

_AROUND = re.compile(r"[\s'\"=‘’“”`·•・‧-]+")
"""What people and spreadsheet programs write between the characters and around them."""


def normalised(text: str) -> str:
    """``text`` in the form in which identifiers are stored and compared: NFKC, upper case, without spaces, dashes and quotes."""
    return _AROUND.sub("", retyped(text)).upper()


def identifier_error(number: str) -> str | None:
    """The reason why ``number`` (normalised) is not a valid identifier. None if it is valid."""
    if not number:
        return "missing"
    if len(number) != LENGTH:
        return "length"
    if not _FORM.fullmatch(number):
        return "characters"
    return None if uscc.calc_check_digit(number) == number[-1] else "check digit"
