"""The ways in which people write the name of an organization or a person."""

import re
import unicodedata
from collections.abc import Iterator

from services.cases.docket.domain.name_words import COMMON_WORDS, PLACES, TITLES

# Minimum lengths for a shortened company name to count as a match: in ASCII characters, and in other scripts.
MIN_ASCII_LENGTH = 6
MIN_NON_ASCII_LENGTH = 4


def _any_of(words: list[str]) -> str:
    return f"(?:{'|'.join(sorted(words, key=len, reverse=True))})"


_LEGAL_FORM = re.compile(
    r"(?:集团|控股|股份|有限|责任)*(?:公司|集团)$"
    r"|[\s,.]+(?:co|company|corp|corporation|group|inc|limited|llc|ltd|plc)\.?$"
)
_ORGANIZATION = re.compile(r"(?:公司|集团|企业|中心|银行|大学|[协学商]会|[院所厂店社网])$")
_IN_BRACKETS = re.compile(r"[(\[【〔〖].*?[)\]】〕〗]")

_DIVISION = "(?:省|市(?![场民])|(?:壮族|回族|维吾尔)?自治区)"
_UNLISTED_PLACE = (
    r"\w{2,3}?(?<![超都社园景小])[省市县区](?![场民块域])"  # not 超市, 社区, 市场 or 区块
)
_PLACE = re.compile(f"(?:{_any_of(PLACES)}{_DIVISION}?|{_UNLISTED_PLACE})+")
_COMMON = re.compile(f"{_any_of(COMMON_WORDS)}+")

_TITLE = re.compile(rf"{_any_of(TITLES)}$|^(?:mr|mrs|ms|miss|dr|prof)\b\.?", re.IGNORECASE)
_BETWEEN_NAMES = re.compile(r"[、,;/&]|\sand\s|(?<=[^\x00-\x7f]{2})\s+(?=[^\x00-\x7f]{2})")
_CONJUNCTION = re.compile(r"(?<=\w{2})[和与及](?=\w{2})")


def folded(text: str) -> str:
    """Return the letters and digits of a text, case-folded and in their half-width forms."""
    return "".join(filter(str.isalnum, _normalized(text)))


def name_variants(name: str) -> set[str]:
    """Return the folded variants of a name, with and without bracketed parts and legal suffixes."""
    normalized = _normalized(name)
    forms = {normalized, _IN_BRACKETS.sub("", normalized)}
    for form in tuple(forms):
        forms.update(_without_legal_suffixes(form))

    variants = {folded(form) for form in forms}
    return {folded(name), *filter(_is_distinctive, variants)} - {""}


def short_names(name: str) -> set[str]:
    """Return the folded forms to which people shorten the Chinese name of an organization.

    For 厦门市鹭江云创科技有限公司, these are the name without 市, the name without its place, and the first four
    characters after the place: 鹭江云创. Forms that consist of common words, such as 网络科技, are left out.
    """
    name = folded(_IN_BRACKETS.sub("", _normalized(name)))
    if not _ORGANIZATION.search(name):
        return set()

    if place := _PLACE.match(name):
        rest = name[place.end() :]
        return name_variants(re.sub(_DIVISION, "", place[0]) + rest) | _forms_after_place(rest)

    # The name has no place, or one that is not listed. Nearly all of those have two characters.
    rest = name[2:]
    if _COMMON.match(rest) or not _is_distinctive(_LEGAL_FORM.sub("", rest)):
        return _forms_after_place(name)
    return _forms_after_place(name) | _forms_after_place(rest)


def _forms_after_place(rest: str) -> set[str]:
    stem = _LEGAL_FORM.sub("", rest)
    common_start = _COMMON.match(stem)
    common_length = common_start.end() if common_start else 0
    if len(stem) - common_length < 2:
        return set()

    forms = name_variants(rest)
    start = stem[:MIN_NON_ASCII_LENGTH]
    if common_length < MIN_NON_ASCII_LENGTH - 1 and not any(map(str.isascii, start)):
        forms.add(start)
    return set(filter(_is_distinctive, forms))


def names_of_senders(recorded: str) -> set[str]:
    """Return a sender's name as it was recorded, and each of the names in it without a title or brackets.

    A surname of one character, and a description such as 消费者, match too many texts to count by themselves.
    """
    plain = _IN_BRACKETS.sub("", unicodedata.normalize("NFKC", recorded))
    parts = [part.strip() for part in _BETWEEN_NAMES.split(plain)]
    for part in tuple(parts):
        if not _ORGANIZATION.search(part):
            parts += _CONJUNCTION.split(part)

    names = {*parts, *(_TITLE.sub("", part).strip() for part in parts)}
    return {recorded, *filter(_can_be_a_name, names)}


def _can_be_a_name(text: str) -> bool:
    letters = folded(text)
    is_common = _COMMON.fullmatch(letters) or _LEGAL_FORM.fullmatch(f" {letters}")
    return len(letters) >= 2 and not (is_common or letters in TITLES)


def _normalized(text: str) -> str:
    return unicodedata.normalize("NFKC", text).casefold()


def _without_legal_suffixes(name: str) -> Iterator[str]:
    """Yield ever shorter forms of a name, removing one legal suffix such as "ltd" at a time."""
    while True:
        trimmed = name.rstrip(" .")
        name = _LEGAL_FORM.sub("", trimmed)
        if name == trimmed:
            return
        yield name


def _is_distinctive(form: str) -> bool:
    return len(form) >= (MIN_ASCII_LENGTH if form.isascii() else MIN_NON_ASCII_LENGTH)
