"""A step of the walk. It contains no generated ids, so it can be replayed, also after other steps were removed."""

import json
from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True)
class Step:
    """``actor`` takes ``action`` on ``target``.

    Companies are called A to H. Anything else is called after its kind and the step that created it, as in ``cas17``.
    In ``body``, ``$A`` and ``$cas17`` stand for their ids.
    """

    actor: str
    action: str
    target: str = "-"
    body: dict[str, Any] | None = field(default_factory=dict)
    number: int = 0

    def __str__(self) -> str:
        body = json.dumps(self.body, ensure_ascii=False, separators=(",", ":"))
        return f"{self.number} {self.actor} {self.action} {self.target} {body}"

    @classmethod
    def parse(cls, line: str) -> Step:
        number, actor, action, target, body = line.split(maxsplit=4)
        return cls(actor, action, target, json.loads(body), int(number))


class Refused(Exception):
    """The API rejected a step, or its target does not exist. The argument is the error code."""


@dataclass(frozen=True)
class Violation:
    """A broken rule. ``about`` names the companies and matters, and may give details."""

    rule: str
    about: str
