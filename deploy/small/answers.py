"""Reads what people type into the installer, also with a Chinese keyboard. Each function raises Stop if it cannot."""

import re
from urllib.parse import quote

from deploy.small.system import Stop
from shared.kernel.addresses import address_in, is_mail_address
from shared.kernel.keys import keys_in
from shared.settings import RESERVED

SECRET = "AGE-SECRET-KEY-1"  # noqa: S105 - how every key of age begins
_MISREAD = str.maketrans("OBI1", "08LL")
"""A key of age has none of the first four characters."""

STARTTLS_PORTS = frozenset({25, 80, 587, 2525, 2587})
_HOST = r"[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?"


def plain(typed: str) -> str:
    """``typed`` in lower case, without wide and invisible characters."""
    return address_in(typed).replace("。", ".").lower()


def host_name(typed: str) -> str:
    """The host name of the installation, from a name or an address."""
    name = plain(typed).removeprefix("https://").removeprefix("http://").rstrip("/.")
    try:
        name = name.encode("idna").decode()
    except UnicodeError:
        name = ""
    if not re.fullmatch(rf"{_HOST}\.[a-z][a-z0-9-]+", name) or name.endswith(RESERVED):
        raise Stop(
            "请输入域名，如 gongyue.association.cn。不能使用 IP 地址。",
            "Type a host name such as gongyue.association.cn. An IP address will not do.",
        )
    return name


def address(typed: str) -> str:
    """An e-mail address."""
    if not is_mail_address(plain(typed)):
        raise Stop("这不是电子邮箱地址。", "This is no e-mail address.")
    return plain(typed)


def server(typed: str, port: int) -> tuple[str, int]:
    """The host and the port of a server. ``port``: the usual one."""
    found = re.fullmatch(rf"(?:[a-z]+://)?({_HOST})(?::([0-9]{{1,5}}))?/?", plain(typed))
    if not found or not 0 < int(found[2] or port) < 65536:
        raise Stop(
            f"请输入服务器的名称，可加端口，如 server.cn:{port}。",
            f"Type the name of the server, with its port if you like: server.cn:{port}.",
        )
    return found[1], int(found[2] or port)


def mail_url(host: str, port: int, account: str, password: str) -> str:
    """The setting for a mail server. On the ports in ``STARTTLS_PORTS``, encryption begins after the greeting."""
    scheme = "smtp" if port in STARTTLS_PORTS else "smtps"
    login = f"{quote(account, safe='')}:{quote(password, safe='')}@" if password else ""
    return f"{scheme}://{login}{host}:{port}"


def is_yes(typed: str) -> bool:
    """Yes or no."""
    if plain(typed) not in ("y", "yes", "是", "n", "no", "否"):
        raise Stop("请输入 yes（是）或 no（否）。", "Type yes or no.")
    return plain(typed) in ("y", "yes", "是")


def authority_key(typed: str) -> str:
    """The key of the supervising authority, also with the name of its setting."""
    key = re.sub(r"^CASES_AUTHORITY_KEY=", "", "".join(typed.split()))
    try:
        (found,) = keys_in(key)
    except ValueError:
        raise Stop("密钥应有 64 个字符。", "The key has 64 characters.") from None
    return found.hex()


def in_groups(secret: str) -> list[str]:
    """The password of the backups as it is printed, from a key of age."""
    return re.findall(".{1,6}", secret.removeprefix(SECRET))


def secret_of(typed: str) -> str:
    """The key of age for a password that somebody has read from paper. age notices other mistakes by a checksum."""
    letters = re.sub(r"[\s-]", "", plain(typed).upper().removeprefix(SECRET))
    return SECRET + letters.translate(_MISREAD)
