"""Rules for carrying members' answers from a circular's reply slip to that of its correction.

A question or option keeps its answers if its text and kind are unchanged, wherever it has moved. A reworded one keeps
them only if the secretary says that it means the same, because one character can change the meaning: 元 to 万元. Whole
and decimal numbers count as one kind.
"""

import re
from collections import Counter
from collections.abc import Hashable, Mapping, Sequence
from dataclasses import dataclass, replace

from services.notifications.circulars.domain.reply import (
    Answers,
    Reply,
    answer_limit,
    as_typed,
    exceeds_limit,
    files_in,
    missing_answers,
    parse_number,
    parts_of,
)
from services.notifications.circulars.errors import RewordingUnknown
from shared.slips.lines import CHOICE_SEPARATOR, AnswerKind, ReplySlipQuestion

_COUNTER = re.compile(r" \(\d+\)$")
"""The counter that tells apart questions with the same text."""

_ZERO_FRACTION = re.compile(r"\.0+$")


@dataclass(frozen=True, slots=True)
class Rewording:
    """The secretary's decision on a question of the corrected slip, or on one of its options, whose text is gone.

    ``new_text`` has the same meaning. None means that members are asked again.
    """

    question: str
    option: str | None
    new_text: str | None

    @property
    def key(self) -> tuple[str, str | None]:
        return _key(self.question, self.option)


@dataclass(frozen=True, slots=True)
class ChangedText(Rewording):
    """A question or option whose text is gone, with the new texts that may stand for it, and the decision so far."""

    candidates: tuple[str, ...]
    is_decided: bool


@dataclass(frozen=True, slots=True)
class CarriedReply:
    """What remains of a member's reply under a correction. ``reply`` is None if no answer remains."""

    reply: Reply | None
    must_answer_again: bool


class SlipChanges:
    """The differences between a reply slip and its correction. ``changed`` lists what the secretary can decide.

    Decisions that do not fit these two slips have no effect.
    """

    def __init__(
        self,
        old: Sequence[ReplySlipQuestion],
        new: Sequence[ReplySlipQuestion],
        rewordings: Sequence[Rewording] = (),
    ) -> None:
        self.changed: list[ChangedText] = []
        self._old = old
        self._new = new
        self._decisions = {rewording.key: rewording.new_text for rewording in rewordings}
        self._old_columns = {question.text for question in old if question.repeated}

        self._successors = self._match_questions(old, new)
        self._options = {
            question.text: self._match_options(question, self._successors[question.text])
            for question in old
            if question.text in self._successors
        }
        kept = {question.text for question in self._successors.values()}
        self._added = [question for question in new if question.text not in kept]

    @property
    def asked_again(self) -> list[str]:
        """The texts of the correction's questions that are new, or to which an earlier answer may not fit."""
        fitting = {
            new.text
            for old in self._old
            if (new := self._successors.get(old.text))
            and self._takes_every_answer(old, new)
            and not self._is_newly_required(old, new)
        }
        return [question.text for question in self._new if question.text not in fitting]

    def _takes_every_answer(self, old: ReplySlipQuestion, new: ReplySlipQuestion) -> bool:
        return (
            len(self._options[old.text]) == len(old.options)
            and answer_limit(new) >= answer_limit(old)
            and (new.repeated or not old.repeated)
            and new.kind in (old.kind, AnswerKind.DECIMAL)
        )

    def _is_newly_required(self, old: ReplySlipQuestion, new: ReplySlipQuestion) -> bool:
        if old.required or (old is self._old[0] and not old.repeated):
            return False
        first_options = self._options.get(self._old[0].text, {})
        return new.required or not set(new.required_if) <= {
            *map(first_options.get, old.required_if)
        }

    def check_decisions_fit(self) -> None:
        """Raise ``RewordingUnknown`` if a decision that two texts mean the same has no effect."""
        effective = {change.key for change in self.changed if change.new_text}
        if any(text and key not in effective for key, text in self._decisions.items()):
            raise RewordingUnknown

    def carry(self, reply: Reply, *, was_incomplete: bool = False) -> CarriedReply:
        """Return a reply as it stands under the correction.

        The member must answer again if the correction asks it something new, or if its reply breaks a new rule.
        ``was_incomplete`` means that it had to do so already, after an earlier correction.
        """
        rows, is_whole = self._carry_answers(reply.answers)
        if not rows:
            return CarriedReply(None, must_answer_again=True)

        # A new column does not concern a member that has left the list empty.
        has_empty_list = bool(self._old_columns) and all(
            self._old_columns.isdisjoint(row) for row in reply.answers
        )
        is_asked_more = any(not (question.repeated and has_empty_list) for question in self._added)
        has_first_answer = any(self._new[0].text in row for row in rows)
        is_complete = has_first_answer and not self._newly_missing(reply.answers, rows)

        return CarriedReply(
            replace(reply, answers=rows, files=files_in(rows, self._new, reply.files)),
            must_answer_again=was_incomplete or is_asked_more or not (is_whole and is_complete),
        )

    def _newly_missing(self, old_rows: Answers, rows: Answers) -> set[str]:
        """Return the required questions without an answer, except those that the office had already left empty."""
        excused = {
            self._successors[question.text].text
            for _row, question in missing_answers(self._old, old_rows)
            if question.text in self._successors
        }
        return {question.text for _row, question in missing_answers(self._new, rows)} - excused

    def _carry_answers(self, answers: Answers) -> tuple[Answers, bool]:
        """Return the rows under the new questions, and whether all answers to the remaining questions fit."""
        rows: Answers = [{} for _ in answers]
        asked_once: dict[str, set[str | int]] = {}
        is_whole = True
        for row, old_row in zip(rows, answers, strict=True):
            for text, old_answer in old_row.items():
                if (question := self._successors.get(text)) is None:
                    continue

                answer, fits = self._carry_answer(old_answer, question, self._options[text])
                is_whole &= fits
                if answer is not None and question.repeated:
                    row[question.text] = answer
                elif answer is not None:
                    asked_once.setdefault(question.text, set()).add(answer)

        # A question that was repeated can have several answers, of which none is the member's only one.
        single = {text: given.pop() for text, given in asked_once.items() if len(given) == 1}
        rows[0] = single | rows[0]
        return [row for row in rows if row], is_whole and len(single) == len(asked_once)

    @staticmethod
    def _carry_answer(
        answer: str | int, question: ReplySlipQuestion, options: Mapping[str, str]
    ) -> tuple[str | int | None, bool]:
        """Return what remains of an answer under ``question``, and whether all of it fits."""
        if _family(question.kind) is AnswerKind.NUMBER:
            is_integer = question.kind is AnswerKind.NUMBER
            text = _ZERO_FRACTION.sub("", str(answer)) if is_integer else str(answer)
            number = parse_number(question.kind, text)
            return number, number is not None
        if question.kind is not AnswerKind.CHOICE:
            return answer, not exceeds_limit(question, answer)

        chosen = {options.get(option) for option in parts_of(answer)}
        if len(chosen) > 1 and not question.multiple:
            return None, False
        remaining = CHOICE_SEPARATOR.join(option for option in question.options if option in chosen)
        return remaining or None, None not in chosen and not exceeds_limit(question, remaining)

    def _match_questions(
        self, old: Sequence[ReplySlipQuestion], new: Sequence[ReplySlipQuestion]
    ) -> dict[str, ReplySlipQuestion]:
        """Return the new question for the text of each old one that keeps its answers."""
        new_by_identity = _by_identity(new)
        successors = {
            question.text: new_by_identity.pop(identity)
            for identity, question in _by_identity(old).items()
            if identity in new_by_identity
        }

        added = {question.text: question for question in new_by_identity.values()}
        candidates = {
            kind: tuple(
                text for text, question in added.items() if _family(question.kind) is _family(kind)
            )
            for kind in AnswerKind
        }
        taken = set[str]()
        for question in old:
            if question.text not in successors and (
                text := self._decide(question.text, None, candidates[question.kind], taken)
            ):
                successors[question.text] = added[text]
        return successors

    def _match_options(self, old: ReplySlipQuestion, new: ReplySlipQuestion) -> dict[str, str]:
        """Return the new text of each old option that keeps its answers."""
        added = {as_typed(option): option for option in new.options}
        successors = {
            option: added.pop(as_typed(option))
            for option in old.options
            if as_typed(option) in added
        }

        candidates = tuple(added.values())
        taken = set[str]()
        for option in old.options:
            if option not in successors and (
                text := self._decide(old.text, option, candidates, taken)
            ):
                successors[option] = text
        return successors

    def _decide(
        self, question: str, option: str | None, candidates: tuple[str, ...], taken: set[str]
    ) -> str | None:
        """Record a text that is gone. Return the candidate that the secretary has chosen for it, and mark it ``taken``."""
        if not candidates:
            return None

        key = _key(question, option)
        chosen = self._decisions.get(key)
        new_text = chosen if chosen in candidates and chosen not in taken else None
        if new_text:
            taken.add(new_text)

        is_decided = key in self._decisions and new_text == chosen
        self.changed.append(ChangedText(question, option, new_text, candidates, is_decided))
        return new_text


def _key(question: str, option: str | None) -> tuple[str, str | None]:
    return as_typed(question), option and as_typed(option)


def _family(kind: AnswerKind) -> AnswerKind:
    return AnswerKind.NUMBER if kind is AnswerKind.DECIMAL else kind


def _by_identity(questions: Sequence[ReplySlipQuestion]) -> dict[Hashable, ReplySlipQuestion]:
    """Index questions by what must be unchanged: the text, the kind, and the number of questions with that text.

    If one of two questions 电话 is removed, the other can inherit its text, but must not inherit its answers.
    """
    namesakes = Counter(_COUNTER.sub("", question.text) for question in questions)
    return {
        (
            as_typed(question.text),
            _family(question.kind),
            namesakes[_COUNTER.sub("", question.text)],
        ): question
        for question in questions
    }
