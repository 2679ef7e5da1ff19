"""Random amendments, published in any order, produce the adopted text unless a conflict was reported before the vote.

``IntendedChange`` and ``expected`` are the reference model. They identify paragraphs by position and use none of the
service's code.
"""

from dataclasses import dataclass, field
from datetime import date, timedelta
from itertools import combinations, groupby
from random import Random

import pytest

from services.amendments.convention.domain.changes import (
    BaseVersion,
    InsertProvision,
    ProposalContent,
    RepealProvision,
    ReplaceProvision,
    TextChange,
)
from services.amendments.convention.domain.provision import ConventionText
from services.amendments.convention.domain.version import Version, VersionHead
from services.amendments.proposals.domain.promulgation import Promulgation
from services.amendments.proposals.domain.rebasing import Amendment
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from tests.support.amendments.versions import version_in_force_on
from tests.unit.amendments.texts import provision, wording

TODAY = date(2027, 1, 1)
DAYS = [TODAY + timedelta(days=n) for n in (0, 100, 300)]
ARTICLES, PARAGRAPHS = (1, 2, 3), 4
NEW, CHANGED = "新", "改"

Spot = tuple[int, int]
"""A paragraph's position: (article number, paragraph index)."""


def words(random: Random) -> str:
    return "".join(chr(random.randrange(0x7000, 0x9000)) for _ in range(12))


OLD = {(a, n): words(Random(a * 10 + n)) for a in ARTICLES for n in range(PARAGRAPHS)}


@dataclass
class IntendedChange:
    """The reference model of one amendment.

    ``rewritten`` maps a position to its new text, or to None to delete the paragraph. ``added`` inserts a paragraph
    before a position. ``items`` and ``articles`` hold new items and articles, keyed by the number of the existing
    article.
    """

    rewritten: dict[Spot, str | None] = field(default_factory=dict)
    added: dict[Spot, str] = field(default_factory=dict)
    items: dict[int, str] = field(default_factory=dict)
    articles: dict[int, str] = field(default_factory=dict)
    repealed: set[int] = field(default_factory=set)

    @property
    def reworded(self) -> set[int]:
        return {article for article, _ in (*self.rewritten, *self.added)}

    def excludes(self, other: IntendedChange) -> bool:
        is_lost = self.repealed & {*other.reworded, *other.items, *other.repealed}
        return bool(is_lost or self.rewritten.keys() & other.rewritten.keys())


def random_change(random: Random) -> IntendedChange:
    wish = IntendedChange()
    for article in random.sample(ARTICLES, random.randint(1, 2)):
        if random.random() < 0.06:
            wish.repealed.add(article)
            continue
        for kind in random.choices("rrsaaai+", k=random.randint(1, 2)):
            spot, new = (article, random.randrange(PARAGRAPHS)), NEW + words(random)
            if kind == "r":
                wish.rewritten[spot] = OLD[spot] + CHANGED + new[-2:]
            elif kind == "s":  # never delete paragraph 2, because an article cannot be empty
                wish.rewritten[article, random.choice((0, 1, 3))] = None
            elif kind == "a":
                wish.added[article, random.randint(0, PARAGRAPHS)] = new
            else:
                (wish.items if kind == "i" else wish.articles)[article] = new
    return wish


def paragraphs(article: int, wishes: list[IntendedChange]) -> list[str]:
    rewritten = {spot: text for wish in wishes for spot, text in wish.rewritten.items()}
    found: list[str | None] = []
    for spot in ((article, n) for n in range(PARAGRAPHS + 1)):
        found += [*(wish.added.get(spot) for wish in wishes), rewritten.get(spot, OLD.get(spot))]
    return [text for text in found if text]


def expected(wishes: list[IntendedChange]) -> list[str]:
    lines: list[str] = []
    for article in ARTICLES:
        if not any(article in wish.repealed for wish in wishes):
            lines += [f"art_{article}", *paragraphs(article, wishes)]
        lines += ["items", *(w.items[article] for w in wishes if article in w.items)]
        lines += ["next", *(w.articles[article] for w in wishes if article in w.articles)]
    return sort_insertions(lines)


def found_in(text: ConventionText) -> list[str]:
    lines: list[str] = []
    for id in (f"art_{article}" for article in ARTICLES):
        if own := text.get(id).texts["zh"]:
            lines += [id, *own.split("\n")]
        for mark, start in (("items", f"{id}_"), ("next", f"{id}-")):
            lines += [
                mark,
                *(str(p.texts["zh"]) for p in text.provisions if p.id.startswith(start)),
            ]
    return sort_insertions(lines)


def sort_insertions(lines: list[str]) -> list[str]:
    """Sort each run of new lines, because the order of several insertions at one position is unspecified."""
    runs = groupby(lines, key=lambda line: line.startswith(NEW))
    return [line for is_new, run in runs for line in (sorted(run) if is_new else run)]


FIRST = ConventionText(
    tuple(provision(f"art_{a}", None, wording("\n".join(paragraphs(a, [])))) for a in ARTICLES),
    wording("公约"),
)


def proposed(wish: IntendedChange) -> Amendment:
    changes: list[TextChange] = [RepealProvision(f"art_{a}") for a in wish.repealed]
    reworded = {a: "\n".join(paragraphs(a, [wish])) for a in wish.reworded}
    changes += [ReplaceProvision(f"art_{a}", wording(new)) for a, new in reworded.items()]
    changes += [InsertProvision(f"art_{a}_1", wording(new)) for a, new in wish.items.items()]
    changes += [InsertProvision(f"art_{a}-1", wording(new)) for a, new in wish.articles.items()]
    return Amendment(ProposalContent(tuple(changes), (), wording("修改"), wording("理由")), FIRST)


@pytest.mark.parametrize(
    "seeds", [range(150), pytest.param(range(150, 5000), marks=pytest.mark.soak)]
)
@pytest.mark.slow
def test_text_in_force_matches_adopted_amendments_unless_conflict_was_reported(
    seeds: range,
) -> None:
    for seed in seeds:
        random = Random(seed)
        wishes = [random_change(random) for _ in range(5)]
        for one, other in combinations(wishes, 2):
            shown = proposed(one).collides(
                proposed(other), BaseVersion(1, FIRST, REFERENCE_RULEBOOK)
            )
            assert shown == (one.excludes(other) or other.excludes(one)), seed
        for _ in range(2):
            promulgate_all(random.sample(wishes, len(wishes)), random, seed)


def promulgate_all(wishes: list[IntendedChange], random: Random, seed: int) -> None:
    versions = [Version(number=1, rulebook_version=1, in_force_on=date(2020, 1, 1), text=FIRST)]
    law: list[tuple[IntendedChange, date]] = []
    for wish in wishes:
        latest = BaseVersion(len(versions), versions[-1].text, REFERENCE_RULEBOOK)
        is_excluded = any(wish.excludes(other) or other.excludes(wish) for other, _ in law)
        assert proposed(wish).fits(latest) != is_excluded, seed
        if is_excluded:
            continue
        promulgation, wanted = Promulgation(proposed(wish), latest, versions), random.choice(DAYS)
        stands_behind = [
            day
            for other, day in law
            if wish.items.keys() & other.items or wish.articles.keys() & other.articles
        ]
        day = max([wanted, *stands_behind])
        assert promulgation.first_day(wanted) == day, seed
        head = VersionHead(number=latest.number + 1, rulebook_version=1, in_force_on=day)
        versions += promulgation.build_versions(head)[0]
        law.append((wish, day))
        for on in DAYS:
            text = versions[version_in_force_on(versions, on).number - 1].text
            assert found_in(text) == expected([one for one, since in law if since <= on]), seed
