"""Request bodies and responses for reading, importing and translating the text of the convention."""

import asyncio
from collections.abc import Iterable, Sequence
from datetime import date, datetime
from typing import Annotated, Any, Literal

from pydantic import Field, StringConstraints

from services.amendments.convention.domain.headings import ProvisionKind
from services.amendments.convention.domain.provision import ConventionText, Provision, citation
from services.amendments.convention.domain.redline import (
    Difference,
    Opcode,
    OpcodeKind,
    ProvisionRedline,
    redline,
)
from services.amendments.convention.domain.version import Version, VersionHead, changed_in
from services.amendments.convention.schemas.parts import WordingOut
from shared.http.responses.views import View, request_example
from shared.http.strict import Body, Prose
from shared.kernel.provisions import MAX_PROVISION_ID_LENGTH, PROVISION_ID_PATTERN
from shared.kernel.text import Language

ProvisionId = Annotated[
    str,
    StringConstraints(pattern=PROVISION_ID_PATTERN, max_length=MAX_PROVISION_ID_LENGTH),
]
IsOlder = Annotated[
    bool,
    Field(
        description="True if the English text is outdated: it translates an earlier Chinese wording."
    ),
]
SupersededOn = Annotated[
    date | None,
    Field(description="The first day on which a later interpretation applies instead, if any."),
]


class Translate(Body):
    """A new English translation of a provision, with the reasons for the change."""

    model_config = request_example(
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
    """A change to the English translation of a provision. The translation is not legally binding."""

    number: int
    provision_id: str
    before: str | None
    after: str
    reasons: str
    translated_at: datetime


class InterpretationBesideOut(View):
    """An official interpretation, embedded in the provision that it explains."""

    id: str
    number: int
    text: WordingOut
    effective_on: date
    stale_since: Annotated[
        int | None,
        Field(
            description="The first version that changed the provision after the interpretation was issued, if any."
        ),
    ]
    superseded_on: SupersededOn = None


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
    """Build the response models for ``provisions`` of ``version``, each with its interpretations.

    ``versions`` are all versions of the convention, used to find where each provision last changed. ``interpretations``
    are the rows of the interpretations to show.
    """
    text = version.text
    last_changed_in = changed_in(versions, version.number)

    interpretations_by_provision: dict[str, list[InterpretationBesideOut]] = {}
    for row in interpretations:
        embedded = InterpretationBesideOut.from_row(row, text=WordingOut.of(row.text))
        interpretations_by_provision.setdefault(row.provision_id, []).append(embedded)

    return [
        ProvisionOut(
            id=provision.id,
            kind=provision.kind,
            number=provision.number,
            citation=citation(provision.id),
            label=WordingOut(zh=text.label(provision, "zh"), en=text.label(provision, "en")),
            parent=provision.parent,
            texts=WordingOut.of(provision.display_texts),
            is_translation_older=provision.older_translation is not None,
            is_repealed=provision.is_repealed,
            changed_in=last_changed_in.get(provision.id, version.number),
            interpretations=interpretations_by_provision.get(provision.id, []),
        )
        for provision in provisions
    ]


class VersionOut(View):
    """A version of the convention.

    `valid_on` is the date on which the last initiating unit signed it or the members adopted it. `in_force_on` is the
    date on which it takes effect (Art. 26, 31).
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
    previous: Annotated[
        int | None, Field(description="The number of the version that this version amends.")
    ] = None
    replaced_by: Annotated[
        int | None,
        Field(
            description=(
                "Set if this version never takes effect, because an amendment with an earlier effective date was published "
                "after it. The replacing version contains both amendments."
            )
        ),
    ] = None
    imported_at: Annotated[
        datetime | None,
        Field(
            description="When an import last changed the text. Null for an amendment, and for an import by a release up to 0.5.0."
        ),
    ] = None

    @classmethod
    def of(cls, version: VersionHead | Any, url: str) -> VersionOut:
        """Build the response from a version object or its database row."""
        previous = version.follows or version.number - 1
        base = f"{url}/v1/convention"
        return cls.from_row(
            version,
            version=version.number,
            previous=previous if previous > 0 else None,
            url=f"{base}?version={version.number}" if version.number else base,
            redline_url=f"{base}/redline?from={previous}&to={version.number}"
            if previous > 0
            else None,
            object="convention_version",
        )


class ConventionOut(View):
    """The text of the convention on a given date or in a given version.

    `is_summary` is true if no text has been imported yet. The response then contains a summary that ships with this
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
    ) -> ArticleOut:
        """Build the response for an article.

        ``provisions`` holds the article followed by its items. See ``provisions_out`` for the other arguments.
        """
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
    """A segment of a text diff, in which `old` became `new`.

    Concatenating all `old` values gives the old text, and concatenating all `new` values gives the new text.
    """

    kind: OpcodeKind
    old: str
    new: str

    @classmethod
    def of(cls, opcode: Opcode) -> RunOut:
        return cls(kind=opcode.kind, old=opcode.old_text, new=opcode.new_text)


class ProvisionRedlineOut(View):
    """The diff of one provision between two versions.

    `taken_out` (the provision exists only in the old text) and `restored` (it is repealed only in the old text) occur
    only if `to` is the earlier version.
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
    ) -> ProvisionRedlineOut:
        """Build the response from a provision's Chinese and English diffs. ``text`` must contain the provision."""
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
    """A comparison of two convention texts, listing every provision that differs."""

    object: Literal["redline"] = "redline"
    provisions: list[ProvisionRedlineOut]

    @classmethod
    async def of(cls, old: ConventionText, new: ConventionText) -> RedlineOut:
        """Diff two convention texts and build the response. Runs in a thread, because long texts are slow to
        compare.
        """
        return await asyncio.to_thread(cls._compare, old, new)

    @classmethod
    def _compare(cls, old: ConventionText, new: ConventionText) -> RedlineOut:
        pairs = zip(redline(old, new, "zh"), redline(old, new, "en"), strict=True)
        return cls(
            provisions=[
                ProvisionRedlineOut.of(zh, en, new if zh.provision_id in new.by_id else old)
                for zh, en in pairs
                if en.difference != "unchanged"  # a Chinese change also counts as an English one
            ]
        )
