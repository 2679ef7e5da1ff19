"""Formatting of codes that people have to read, dictate and type."""

from shared.kernel.credit_code import normalize_code

GROUP_LENGTH = 4


def in_groups(code: str) -> str:
    """Format ``code`` in space-separated groups of four characters. ``normalize_code`` reverses this."""
    normalized = normalize_code(code)
    return " ".join(
        normalized[start : start + GROUP_LENGTH]
        for start in range(0, len(normalized), GROUP_LENGTH)
    )
