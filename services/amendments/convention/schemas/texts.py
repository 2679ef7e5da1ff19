"""Request bodies and responses for reading, importing and translating the text of the convention."""

import asyncio
from collections.abc import Iterable, Sequence
from datetime import date, datetime
from typing import Annotated, Any, Literal

from pydantic import Field, StringConstraints, WithJsonSchema

from services.amendments.convention.domain.headings import ProvisionKind
from services.amendments.convention.domain.provision import ConventionText, Provision, citation
from services.amendments.convention.domain.redline import (
    Difference,
    Kind,
    Opcode,
    ProvisionRedline,
    redline,
)
from services.amendments.convention.domain.version import Version, VersionHead, changed_in
from services.amendments.convention.schemas.parts import WordingOut
from shared.http.strict import Body, Prose
from shared.http.views import View, sent
from shared.kernel.provisions import LONGEST_ID, PROVISION_ID_PATTERN, SHALLOW_ID_PATTERN
from shared.kernel.text import Language

_FORMS = [
    {"type": "string", "pattern": pattern, "maxLength": LONGEST_ID}
    for pattern in (SHALLOW_ID_PATTERN, PROVISION_ID_PATTERN)
]
"""The released form stands beside the wider one, so that tools see that it is still accepted."""

ProvisionId = Annotated[
    str,
    StringConstraints(pattern=PROVISION_ID_PATTERN, max_length=LONGEST_ID),
    WithJsonSchema({"anyOf": _FORMS}),
]
IsOlder = Annotated[
    bool,
    Field(description="True if the English text is the translation of an earlier Chinese wording."),
]


class Translate(Body):
    """The new English text of a provision, and the reasons."""

    model_config = sent(
        {
            "provision_id": "art_9_2",
            "text": "do not link to websites that carry harmful information;",
            "reasons": "原译文缺少本项。",
        }
    )

    provision_id: ProvisionId
    text: Prose
    reasons: Prose


class TranslationOut(View):
    """A change of the English text, which is not legally binding."""

    number: int
    provision_id: str
    before: str | None
    after: str
    reasons: str
    translated_at: datetime


class InterpretationBesideOut(View):
    """An interpretation, as part of the provision that it explains."""

    id: str
    number: int
    text: WordingOut
    effective_on: date
    stale_since: Annotated[
        int | None,
        Field(description="The first version after the interpretation that changed the provision."),
    ]


class ProvisionOut(View):
    """A chapter, section, article, item or annex. The text of a chapter, section or annex is its title."""

    id: str
    kind: ProvisionKind
    number: str
    citation: str
    label: WordingOut
    parent: str | None
    texts: WordingOut
    is_translation_older: IsOlder
    is_repealed: bool
    changed_in: Annotated[
        int, Field(description="The version that introduced or last changed the provision.")
    ]
    interpretations: list[InterpretationBesideOut]


def provisions_out(
    version: Version,
    provisions: Iterable[Provision],
    versions: Iterable[VersionHead],
    interpretations: Sequence[Any],
) -> list[ProvisionOut]:
    """The views of ``provisions`` in ``version``, one of ``versions``. ``interpretations``: the rows of all valid ones."""
    text, changed = version.text, changed_in(versions, version.number)
    beside: dict[str, list[InterpretationBesideOut]] = {}
    for row in interpretations:
        shown = InterpretationBesideOut.from_row(row, text=WordingOut.of(row.text))
        beside.setdefault(row.provision_id, []).append(shown)
    return [
        ProvisionOut(
            id=provision.id,
            kind=provision.kind,
            number=provision.number,
            citation=citation(provision.id),
            label=WordingOut(zh=text.label(provision, "zh"), en=text.label(provision, "en")),
            parent=provision.parent,
            texts=WordingOut.of(provision.shown),
            is_translation_older=provision.older_translation is not None,
            is_repealed=provision.is_repealed,
            changed_in=changed.get(provision.id, version.number),
            interpretations=beside.get(provision.id, []),
        )
        for provision in provisions
    ]


class VersionOut(View):
    """A version of the convention.

    `valid_on` is the day on which the last initiating unit signed it or the members adopted it. `in_force_on` is the first
    day on which it applies (Art. 26, 31).
    """

    object: Literal["convention_version"] = "convention_version"
    version: int
    url: str
    source: Annotated[str, Field(description="`import`, `bundled`, or the id of the proposal.")]
    valid_on: date | None
    in_force_on: date | None
    promulgated_at: datetime | None
    rulebook_version: int
    redline_url: str | None
    previous: Annotated[int | None, Field(description="The version that this one changes.")] = None
    replaced_by: Annotated[
        int | None,
        Field(
            description="Set if it never applies, because an amendment that begins earlier was published later. "
            "That version has both."
        ),
    ] = None

    @classmethod
    def of(cls, version: VersionHead | Any, url: str) -> "VersionOut":
        """The view of a version or of its row."""
        before, base = version.follows or version.number - 1, f"{url}/v1/convention"
        return cls.from_row(
            version,
            version=version.number,
            previous=before if before > 0 else None,
            url=f"{base}?version={version.number}" if version.number else base,
            redline_url=f"{base}/redline?from={before}&to={version.number}" if before > 0 else None,
            object="convention_version",
        )


class ConventionOut(View):
    """The text of the convention on a day or in a version.

    `is_summary` is true if no text has been imported yet. The response then contains a summary that is part of this
    software.
    """

    object: Literal["convention"] = "convention"
    version: VersionOut
    is_summary: bool
    is_in_force: bool
    to_come: Annotated[
        list[VersionOut], Field(description="Versions that come into force after today.")
    ]
    digest: Annotated[str, Field(description="SHA-256 of the legally binding text.")]
    binding: Annotated[Language, Field(description="The language of the legally binding text.")]
    titles: WordingOut
    provisions: list[ProvisionOut]


class ArticleOut(View):
    """An article and its items in one version."""

    object: Literal["article"] = "article"
    number: str
    version: VersionOut
    provisions: list[ProvisionOut]

    @classmethod
    def of(
        cls,
        version: Version,
        provisions: Sequence[Provision],
        versions: Iterable[VersionHead],
        interpretations: Sequence[Any],
        url: str,
    ) -> "ArticleOut":
        """The view of an article. ``provisions``: the article and its items. For the others see ``provisions_out``."""
        return cls(
            number=provisions[0].number,
            version=VersionOut.of(version, url),
            provisions=provisions_out(version, provisions, versions, interpretations),
        )


class ArticleHistoryOut(View):
    """The versions that introduced or changed an article, oldest first."""

    object: Literal["article_history"] = "article_history"
    entries: list[ArticleOut]


class RunOut(View):
    """One step of a comparison: `old` became `new`.

    All `old` values joined give the old text, all `new` values joined the new text.
    """

    kind: Kind
    old: str
    new: str

    @classmethod
    def of(cls, opcode: Opcode) -> "RunOut":
        """The view of a step."""
        return cls(kind=opcode.kind, old=opcode.old_text, new=opcode.new_text)


class ProvisionRedlineOut(View):
    """The differences in one provision.

    `taken_out` (only the old text has the provision) and `restored` (it is no longer repealed) occur only if `to` is the
    earlier version.
    """

    id: str
    kind: ProvisionKind
    label: WordingOut
    difference: Difference
    zh: list[RunOut]
    en: list[RunOut]
    is_translation_older: IsOlder

    @classmethod
    def of(
        cls, zh: ProvisionRedline, en: ProvisionRedline, text: ConventionText
    ) -> "ProvisionRedlineOut":
        """The view of the redlines of a provision, which is in ``text``."""
        provision = text.by_id[zh.provision_id]
        return cls(
            id=zh.provision_id,
            kind=zh.kind,
            label=WordingOut(zh=text.label(provision, "zh"), en=text.label(provision, "en")),
            difference=en.difference,
            zh=[RunOut.of(opcode) for opcode in zh.opcodes],
            en=[RunOut.of(opcode) for opcode in en.opcodes],
            is_translation_older=provision.older_translation is not None,
        )


class RedlineOut(View):
    """All provisions that differ between two texts."""

    object: Literal["redline"] = "redline"
    provisions: list[ProvisionRedlineOut]

    @classmethod
    async def of(cls, old: ConventionText, new: ConventionText) -> "RedlineOut":
        """The view of the differences. Long texts are slow to compare, so this runs in a thread."""
        return await asyncio.to_thread(cls._compared, old, new)

    @classmethod
    def _compared(cls, old: ConventionText, new: ConventionText) -> "RedlineOut":
        pairs = zip(redline(old, new, "zh"), redline(old, new, "en"), strict=True)
        return cls(
            provisions=[
                ProvisionRedlineOut.of(zh, en, new if zh.provision_id in new.by_id else old)
                for zh, en in pairs
                if en.difference != "unchanged"  # a change in Chinese is one in English, too
            ]
        )
