"""A Hypothesis strategy for texts of conventions."""

from hypothesis import strategies as st
from hypothesis.strategies import DrawFn

from services.amendments.convention.domain.headings import ProvisionKind, ProvisionNumber
from services.amendments.convention.domain.provision import (
    ConventionText,
    ParsedProvisionId,
    Provision,
    Wording,
)

CHARACTERS = "公约成员单位应当以上三分之二或和一十，。（）().- aBc09'’éß😀"
wordings = st.text(CHARACTERS, min_size=1, max_size=8).map(lambda text: text.strip(" .-") or "一")
translations = st.text("()- aBc09'’éß😀", min_size=1, max_size=8).map(
    lambda text: text.strip(" .-") or "a"
)


@st.composite
def texts(draw: DrawFn) -> ConventionText:
    """Texts with chapters, sections, articles, items and annexes. Some items are not translated."""
    provisions: list[Provision] = []
    article = 0
    for chapter in range(1, draw(st.integers(1, 3)) + 1):
        provisions.append(
            _provision(
                draw, ParsedProvisionId(ProvisionKind.CHAPTER, ProvisionNumber(chapter)), None
            )
        )
        parent = f"ch_{chapter}"
        for section in range(draw(st.integers(0, 2)) + 1):
            if section:
                place = ParsedProvisionId(
                    ProvisionKind.SECTION, ProvisionNumber(section), f"ch_{chapter}"
                )
                provisions.append(_provision(draw, place, place.parent))
                parent = place.id
            for _ in range(draw(st.integers(1, 2))):
                article += 1
                place = ParsedProvisionId(ProvisionKind.ARTICLE, ProvisionNumber(article))
                provisions += _with_items(draw, place, parent)
    for annex in range(1, draw(st.integers(0, 2)) + 1):
        provisions += _with_items(
            draw, ParsedProvisionId(ProvisionKind.ANNEX, ProvisionNumber(annex)), None
        )
    return ConventionText(tuple(provisions), {"zh": "示例公约", "en": "Example Convention"})


def _with_items(draw: DrawFn, place: ParsedProvisionId, parent: str | None) -> list[Provision]:
    items = [
        _provision(
            draw,
            ParsedProvisionId(ProvisionKind.ITEM, ProvisionNumber(item), place.id),
            place.id,
            is_translated=draw(st.booleans()),
        )
        for item in range(1, draw(st.integers(0, 3)) + 1)
    ]
    return [_provision(draw, place, parent), *items]


def _provision(
    draw: DrawFn, place: ParsedProvisionId, parent: str | None, *, is_translated: bool = True
) -> Provision:
    texts: Wording = {"zh": draw(wordings), "en": draw(translations) if is_translated else None}
    return Provision(place.id, place.kind, str(place.number), parent, texts)
