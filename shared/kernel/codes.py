"""Formatting of codes that people have to read, dictate and type."""

from shared.kernel.credit_code import normalize_code

GROUP_LENGTH = 4


def in_groups(code: str) -> str:
    """Format ``code`` in space-separated groups of four characters. ``normalize_code`` reverses this."""
    whole = normalize_code(code)
    return " ".join(whole[at : at + GROUP_LENGTH] for at in range(0, len(whole), GROUP_LENGTH))
