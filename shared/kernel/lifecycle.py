"""State machines, defined by transition tables."""

from collections.abc import Callable, Iterable, Mapping, Set
from enum import StrEnum
from typing import Generic, TypeVar

from shared.kernel.errors import Conflict, Refusal
from shared.kernel.text import Text

S = TypeVar("S", bound=StrEnum)
A = TypeVar("A", bound=StrEnum)


class NotAllowedNow(Conflict):
    """The action is not possible in the current state. Possible now: ``allowed_actions``."""

    zh = "当前状态下不能办理此事项。目前可以办理：``allowed_actions``。"
    title = Text("当前状态下不能办理此事项", "The action is not possible in the current state")


Withheld = Mapping[str, Refusal]
"""Actions that would be the caller's by role and state, each with the refusal of the rule that keeps it from this person."""


def withheld_by(check: Callable[[str], object], actions: Iterable[str]) -> Withheld:
    """Those ``actions`` that ``check`` refuses, and that somebody else can take."""
    found = {}
    for action in actions:
        try:
            check(action)
        except Refusal as refusal:
            if refusal.who_can:
                found[action] = refusal
    return found


class Lifecycle(Generic[S, A]):
    """A state machine, as a table that a lawyer can check.

    Each row is an action: the states in which it is possible, the next state, and the capacities that may take it. Without a
    next state, the state does not change. Without a capacity, only the service itself takes the action.

    Raises ValueError if an action has two targets from the same state, or if a state cannot be reached.
    """

    def __init__(self, name: str, start: S, *rows: tuple[A, str, str, str]) -> None:
        self.name = name
        self.start = start
        self.states: type[S] = type(start)
        self.by: dict[A, frozenset[str]] = {}
        self._target: dict[tuple[S, A], S] = {}
        self._actions: dict[S, list[A]] = {state: [] for state in self.states}
        for action, sources, target, by in rows:
            self.by[action] = frozenset(by.split())
            for source in map(self.states, sources.split()):
                if (source, action) in self._target:
                    raise ValueError(f"{name}: {action} has two targets from {source}")
                self._target[source, action] = self.states(target or source)
                self._actions[source].append(action)
        unreachable = set(self.states) - {start} - set(self._target.values())
        if unreachable:
            raise ValueError(f"{name}: no action leads to {sorted(unreachable)}")

    def after(self, state: S, action: A) -> S:
        """The state after ``action`` in ``state``. Raises NotAllowedNow."""
        try:
            return self._target[state, action]
        except KeyError:
            raise NotAllowedNow(state=state.value, allowed_actions=self.allowed(state)) from None

    def allowed(self, state: S) -> list[str]:
        """The actions that somebody can take in ``state``, in the order of the table."""
        return self.open_to(frozenset[str]().union(*self.by.values()), state)

    def open_to(self, capacities: Set[str], state: S) -> list[str]:
        """The actions that a caller with ``capacities`` can take in ``state``."""
        return [a.value for a in self._actions[state] if self.by[a] & capacities]

    def is_final(self, state: S) -> bool:
        """Whether nothing can happen in ``state``."""
        return not self._actions[state]

    def mermaid(self) -> str:
        """The table as a Mermaid state diagram."""
        lines = ["stateDiagram-v2", f"    [*] --> {self.start}"]
        lines += [f"    {s} --> {t}: {a}" for (s, a), t in self._target.items()]
        lines += [f"    {s} --> [*]" for s in self.states if self.is_final(s)]
        return "\n".join(lines)
