"""State machines defined by transition tables."""

from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from enum import StrEnum

from shared.kernel.errors import Conflict, Refusal
from shared.kernel.text import Text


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
    withheld = {}
    for action in actions:
        try:
            check(action)
        except Refusal as refusal:
            if refusal.who_can:
                withheld[action] = refusal
    return withheld


SERVICE_ONLY: tuple[()] = ()
"""The value of ``Transition.by`` for an action that only the service itself takes."""


class Transition[S: StrEnum, A: StrEnum]:
    """A row of a transition table.

    Attributes:
        action: The action that the row defines.
        allowed_in: The states in which the action is possible.
        leads_to: The next state, or None if the state does not change.
        by: The capacities (roles) that may take the action.
    """

    def __init__(
        self,
        action: A,
        *,
        allowed_in: Sequence[S],
        leads_to: S | None = None,
        by: Iterable[StrEnum],
    ) -> None:
        self.action = action
        self.allowed_in = allowed_in
        self.leads_to = leads_to
        self.by = frozenset(by)


class Lifecycle[S: StrEnum, A: StrEnum]:
    """A state machine, defined by a transition table. The API lists ``allowed_actions`` in the order of its rows.

    Raises ``ValueError`` if an action has two targets from the same state, or if a state is unreachable.
    """

    def __init__(self, name: str, *, start: S, transitions: Iterable[Transition[S, A]]) -> None:
        self.name = name
        self.start = start
        self.states: type[S] = type(start)

        self.by: dict[A, frozenset[str]] = {}
        self.targets: dict[tuple[S, A], S] = {}
        self._actions: dict[S, list[A]] = {state: [] for state in self.states}
        for transition in transitions:
            self._add(transition)

        unreachable = set(self.states) - {start} - set(self.targets.values())
        if unreachable:
            raise ValueError(f"{name}: no action leads to {sorted(unreachable)}")

    def _add(self, transition: Transition[S, A]) -> None:
        action = transition.action
        self.by[action] = transition.by

        for source in map(self.states, transition.allowed_in):
            if (source, action) in self.targets:
                raise ValueError(f"{self.name}: {action} has two targets from {source}")
            self.targets[source, action] = self.states(transition.leads_to or source)
            self._actions[source].append(action)

    def after(self, state: S, action: A) -> S:
        """Return the state that ``action`` leads to from ``state``, or raise ``NotAllowedNow``."""
        try:
            return self.targets[state, action]
        except KeyError:
            raise NotAllowedNow(state=state.value, allowed_actions=self.allowed(state)) from None

    def allowed(self, state: S) -> list[str]:
        """Return the actions that users (as opposed to the service itself) can take in ``state``, in table order."""
        return self.open_to(frozenset[str]().union(*self.by.values()), state)

    def open_to(self, capacities: Set[str], state: S) -> list[str]:
        """Return the actions that a caller with any of ``capacities`` can take in ``state``."""
        return [action.value for action in self._actions[state] if self.by[action] & capacities]

    def is_final(self, state: S) -> bool:
        """Check whether ``state`` is final, meaning that no action is possible in it."""
        return not self._actions[state]
