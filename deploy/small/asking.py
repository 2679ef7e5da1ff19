"""Asks a question in the terminal, in both languages, until the answer can be read."""

import sys
from collections.abc import Callable
from getpass import getpass
from typing import TypeVar

from deploy.small.system import Stop, say, show

Answer = TypeVar("Answer")


def ask(zh: str, en: str, read: Callable[[str], Answer], default: str = "") -> Answer:
    """What ``read`` makes of the answer. The key Enter alone means ``default``."""
    say(f"\n{zh}", en)
    while True:
        try:
            return read(input(f"[{default}] > " if default else "> ").strip() or default)
        except Stop as refusal:
            show(str(refusal))


def ask_secret(zh: str, en: str) -> str:
    """A password, which the terminal does not show."""
    say(f"\n{zh}（输入时不显示）", f"{en} (It is not shown.)")
    return (getpass("> ") if sys.stdin.isatty() else input("> ")).strip()
