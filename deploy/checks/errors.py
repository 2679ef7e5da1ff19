"""The error that a failed check raises."""


class CheckFailed(Exception):
    """A component is misconfigured or unhealthy. ``advice`` tells the operator how to fix it."""

    def __init__(self, finding: str, advice: str = "") -> None:
        super().__init__(finding + advice)
        self.finding = finding
