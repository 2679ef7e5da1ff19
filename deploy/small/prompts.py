"""Terminal prompts in Chinese and English."""

import sys
from collections.abc import Callable
from getpass import getpass

from deploy.small.system import Stop, say, show


def ask[Answer](zh: str, en: str, read: Callable[[str], Answer], default: str = "") -> Answer:
    """Prompt until ``read`` accepts the input without raising ``Stop``, and return the parsed value.

    Empty input is replaced by ``default``.
    """
    say(f"\n{zh}", en)
    while True:
        try:
            typed = input(f"[{default}] > " if default else "> ").strip()
            return read(typed or default)
        except Stop as error:
            show(str(error))


def ask_secret(zh: str, en: str) -> str:
    """Prompt for a password without echoing it."""
    say(f"\n{zh}（输入时不显示）", f"{en} (Input is hidden.)")
    return (getpass("> ") if sys.stdin.isatty() else input("> ")).strip()
