"""The request body and the response of the import of the convention's text."""

import hashlib
import re
from typing import Annotated, Literal

from pydantic import Field, StringConstraints

from services.amendments.convention.domain.headings import PATTERN, Headings, ProvisionKind
from services.amendments.convention.schemas.parts import RuleChangeIn, TitleIn
from services.amendments.convention.schemas.texts import VersionOut
from services.amendments.text_import.domain.text import LeftOutPlace
from services.amendments.text_import.usecases import Imported, TextImport
from shared.contracts.base import SectorKey
from shared.http.strict import CLEANED, Body, Day, Flag, Line
from shared.http.views import View, sent
from shared.kernel.rulebook import Sector
from shared.kernel.text import Language

MOST_CHARACTERS = 300_000

HeadingPattern = Annotated[str, StringConstraints(pattern=PATTERN), CLEANED]


class HeadingsIn(Body):
    """The headings of provisions in one language, such as `第{一}条`.

    The placeholder marks the place of the number: `{一}` for Chinese, `{1}` for Arabic, `{I}` or `{i}` for Roman numerals, `{a}`
    for letters, `{One}` for English words. A section is a part of a chapter.
    """

    chapter: HeadingPattern
    article: HeadingPattern
    item: HeadingPattern
    annex: HeadingPattern
    section: HeadingPattern | None = None

    def patterns(self) -> dict[ProvisionKind, str]:
        """The patterns by kind."""
        patterns = {kind: getattr(self, kind.value) for kind in ProvisionKind}
        return {kind: pattern for kind, pattern in patterns.items() if pattern}


class BothHeadingsIn(Body):
    """The headings in both languages. Usual forms are recognised without this."""

    zh: HeadingsIn | None = None
    en: HeadingsIn | None = None

    def headings(self) -> Headings:
        """The patterns by language."""
        given: dict[Language, HeadingsIn | None] = {"zh": self.zh, "en": self.en}
        return {language: headings.patterns() for language, headings in given.items() if headings}


class RuleIn(RuleChangeIn):
    """A numeric rule of the procedure, such as a ratio or a term, and the article that it is based on."""

    article: Annotated[
        Line | None,
        Field(
            description="The `number` of the article. Leave it out if the text does not state the rule."
        ),
    ] = None


class SectorIn(Body):
    """A branch of the industry."""

    key: Annotated[
        SectorKey | None,
        Field(description="By default made from the names. Give it again if you rename a sector."),
    ] = None
    name_zh: Line
    name_en: Line

    def sector(self) -> Sector:
        """The sector as a domain object. The same names give the same key."""
        made = self.name_en.lower().replace(" ", "_")
        if not re.fullmatch("[a-z][a-z0-9_]{0,39}", made):
            made = f"sector_{hashlib.sha256(self.name_zh.encode()).hexdigest()[:8]}"
        return Sector(self.key or made, self.name_zh, self.name_en)


class ImportText(Body):
    """The published text of a convention, and the headings, rules and sectors that it needs."""

    model_config = sent(
        {
            "text": "第一章 总则\n第一条 ……\n\nChapter I: General\nArticle 1: …\n",
            "title": {"zh": "示例公约", "en": "Example Convention"},
            "in_force_on": "2026-03-10",
        }
    )

    text: Annotated[str, Field(min_length=1, max_length=MOST_CHARACTERS), CLEANED]
    title: TitleIn
    headings: BothHeadingsIn | None = None
    rule_changes: Annotated[
        list[RuleIn],
        Field(
            default_factory=list,
            max_length=50,
            description="The rules that differ from the reference rulebook.",
        ),
    ]
    states_rules: Annotated[
        Flag,
        Field(
            description="True if the text states the rules for which you name an `article`, and no others. Each of them then"
            " changes only by a ballot, together with its article. Otherwise a house rule stays one."
        ),
    ] = False
    sectors: Annotated[list[SectorIn], Field(default_factory=list, max_length=50)]
    valid_on: Annotated[Day | None, Field(description="By default `in_force_on`.")] = None
    in_force_on: Annotated[Day | None, Field(description="By default today.")] = None
    awaits_founding: Annotated[
        Flag,
        Field(
            description="True if the initiating units still have to sign the text (Art. 26). Leave out both dates then."
        ),
    ] = False

    def source(self) -> TextImport:
        """The content of the import."""
        return TextImport(
            self.text,
            self.title.wording(),
            self.headings.headings() if self.headings else {},
            [rule.rule() for rule in self.rule_changes],
            {rule.key: rule.article for rule in self.rule_changes if rule.article},
            [one.sector() for one in self.sectors],
            self.valid_on,
            self.in_force_on,
            self.awaits_founding,
            self.states_rules,
        )


class SkippedLinesOut(View):
    """A range of lines in `text` that do not belong to the convention, and how it begins. Lines are counted from 1."""

    first_line: int
    last_line: int
    place: LeftOutPlace
    text: str


class ParagraphOut(View):
    """A line in `text` without a heading, which is a further paragraph of a provision."""

    line: int
    provision_id: str


class RecognisedHeadingOut(View):
    """The form of the headings of one kind of provision."""

    kind: ProvisionKind
    form: str


class RuleWithoutArticleOut(View):
    """A rule that no article of the text states. `article`: the one that was named, or that of the reference convention."""

    key: str
    article: str


class ReadArticleOut(View):
    """An article as it was read, with the beginning of its binding text."""

    number: str
    label: str
    text: str


class ImportedOut(View):
    """The result of an import."""

    object: Literal["convention_import"] = "convention_import"
    dry_run: bool
    version: VersionOut
    digest: str
    can_be_imported: Annotated[
        bool,
        Field(description="False if a convention is in use, so that only a ballot can change it."),
    ]
    marked: Annotated[
        str,
        Field(
            description="Your `text`, line by line, with the marks that say what becomes of each line. It can be sent as `text`."
        ),
    ]
    rules_without_article: Annotated[
        list[RuleWithoutArticleOut],
        Field(
            description="Name the article on which they are based in `rule_changes`, or add it to the text."
        ),
    ]
    headings: Annotated[
        list[RecognisedHeadingOut], Field(description="Of the binding text, as it was read.")
    ]
    chapters: int
    sections: int
    articles: int
    items: Annotated[int, Field(description="Without the items of items.")]
    annexes: int
    outline: list[ReadArticleOut]
    not_translated: Annotated[list[str], Field(description="Provisions without an English text.")]
    paragraphs: list[ParagraphOut]
    left_out: list[SkippedLinesOut]

    @classmethod
    def of(cls, imported: Imported, url: str, *, dry_run: bool) -> "ImportedOut":
        """The view of an import."""
        version, published = imported.version, imported.published
        text = version.text
        counts = {kind: len(list(text.of_kind(kind))) for kind in ProvisionKind}
        return cls(
            dry_run=dry_run,
            version=VersionOut.of(version, url),
            digest=text.digest,
            can_be_imported=imported.can_be_imported,
            marked=published.marked,
            rules_without_article=[
                RuleWithoutArticleOut(key=entry.key, article=entry.article)
                for entry in imported.unfounded
            ],
            headings=[
                RecognisedHeadingOut(kind=kind, form=form)
                for kind, form in text.headings[text.binding].items()
                if counts[kind]
            ],
            chapters=counts[ProvisionKind.CHAPTER],
            sections=counts[ProvisionKind.SECTION],
            articles=counts[ProvisionKind.ARTICLE],
            items=sum(p.id.count("_") == 2 for p in text.of_kind(ProvisionKind.ITEM)),
            annexes=counts[ProvisionKind.ANNEX],
            outline=[
                ReadArticleOut(
                    number=p.number,
                    label=text.label(p, text.binding),
                    text=(p.texts.get(text.binding) or "")[:60],
                )
                for p in text.of_kind(ProvisionKind.ARTICLE)
            ],
            not_translated=[p.id for p in text.provisions if not p.texts.get("en")],
            left_out=[
                SkippedLinesOut(
                    first_line=range_.first_line,
                    last_line=range_.last_line,
                    place=range_.place,
                    text=range_.text[:200],
                )
                for range_ in published.left_out
            ],
            paragraphs=[
                ParagraphOut(line=paragraph.line, provision_id=paragraph.provision_id)
                for paragraph in published.paragraphs
            ],
        )
