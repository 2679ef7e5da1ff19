"""Codes that people read, dictate and type."""

from shared.kernel.credit_code import normalised

GROUP = 4


def in_groups(code: str) -> str:
    """``code`` in groups of four characters. ``normalised`` reverses it."""
    whole = normalised(code)
    return " ".join(whole[at : at + GROUP] for at in range(0, len(whole), GROUP))
