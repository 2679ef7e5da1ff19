"""Formatting of codes that people have to read, dictate and type."""

from shared.kernel.credit_code import normalised

GROUP = 4


def in_groups(code: str) -> str:
    """Format ``code`` in space-separated groups of four characters. ``normalize_code`` reverses this."""
    whole = normalised(code)
    return " ".join(whole[at : at + GROUP] for at in range(0, len(whole), GROUP))
