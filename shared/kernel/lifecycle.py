"""State machines defined by transition tables."""

from collections.abc import Callable, Iterable, Mapping, Set
from enum import StrEnum
from typing import Generic, TypeVar

from shared.kernel.errors import Conflict, Refusal
from shared.kernel.text import Text

S = TypeVar("S", bound=StrEnum)
A = TypeVar("A", bound=StrEnum)


class NotAllowedNow(Conflict):
    """This action is not possible in the current state. Possible now: ``allowed_actions``."""

    zh = "当前状态下不能办理此事项。目前可以办理：``allowed_actions``。"
    title = Text("当前状态下不能办理此事项", "The action is not possible in the current state")


Withheld = Mapping[str, Refusal]
"""Actions that the caller's role and the state allow, but that a rule bars this particular person from.

Each action is mapped to the error that explains why.
"""


def withheld_by(check: Callable[[str], object], actions: Iterable[str]) -> Withheld:
    """Return the ``actions`` that ``check`` rejects but another person could take, each mapped to its error."""
    found = {}
    for action in actions:
        try:
            check(action)
        except Refusal as refusal:
            if refusal.who_can:
                found[action] = refusal
    return found


class Lifecycle(Generic[S, A]):
    """A state machine, defined by a transition table that is simple enough for a lawyer to review.

    Each row gives an action, its source states, its target state, and the capacities (roles) that may take it. An empty
    target leaves the state unchanged. An action without capacities is taken only by the service itself.

    Raises ``ValueError`` if an action has two targets from the same state, or if a state is unreachable.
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
        """Return the state that ``action`` leads to from ``state``, or raise ``NotAllowedNow``."""
        try:
            return self._target[state, action]
        except KeyError:
            raise NotAllowedNow(state=state.value, allowed_actions=self.allowed(state)) from None

    def allowed(self, state: S) -> list[str]:
        """Return the actions that users (as opposed to the service itself) can take in ``state``, in table order."""
        return self.open_to(frozenset[str]().union(*self.by.values()), state)

    def open_to(self, capacities: Set[str], state: S) -> list[str]:
        """Return the actions that a caller with any of ``capacities`` can take in ``state``."""
        return [a.value for a in self._actions[state] if self.by[a] & capacities]

    def is_final(self, state: S) -> bool:
        """Check whether ``state`` is final, meaning that no action is possible in it."""
        return not self._actions[state]

    def mermaid(self) -> str:
        """Render the transition table as a Mermaid state diagram."""
        lines = ["stateDiagram-v2", f"    [*] --> {self.start}"]
        lines += [f"    {s} --> {t}: {a}" for (s, a), t in self._target.items()]
        lines += [f"    {s} --> [*]" for s in self.states if self.is_final(s)]
        return "\n".join(lines)
