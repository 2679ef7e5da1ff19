"""The two files with settings. They have the form of the file ``.env`` of Docker Compose."""

import re
import secrets
from codecs import BOM_UTF16_BE, BOM_UTF16_LE
from collections.abc import Mapping
from contextlib import suppress
from io import StringIO
from pathlib import Path

from dotenv import dotenv_values
from dotenv.parser import parse_stream

from deploy.small.system import Stop, replace

SUITE = Path("/etc/gongyue/env")
"""The environment of ``gongyue serve``."""

SERVER = Path("/etc/gongyue/server")
"""Backups and upgrades. The process that serves does not get these, so it cannot delete a backup."""

SERVICES = ("membership", "cases", "amendments", "notifications")
GENERATED_KEYS = ("CASES_RECEIPT_KEY", "NOTIFICATIONS_WEBHOOK_KEYS", "NOTIFICATIONS_LOG_KEYS")
OFFICERS = "GONGYUE_OFFICERS"
SIGN_IN_ORIGINS = "GONGYUE_SIGN_IN_ORIGINS"

_OURS = tuple(f"{name.upper()}_" for name in ("gongyue", *SERVICES))
_OF_A_MACHINE = (
    *("_DATABASE_URL", "_DATABASE_PASSWORD", "_ADMINISTRATOR_URL", "_POOL_SIZE"),
    *("_BROKER_URL", "_BROKER_PASSWORD", "_MANAGEMENT_URL"),
    *("GONGYUE_PORT", "_CA_FILE", "_ENVIRONMENT", "_TEST_CLOCK"),
)
_JUST_TRIED = ("GONGYUE_PUBLIC_URL", "NOTIFICATIONS_SMTP_URL", "NOTIFICATIONS_MAIL_FROM")


def decoded(content: bytes, name: object) -> str:
    """The text of the file ``name``, also as Notepad saves it. Raises Stop."""
    with suppress(UnicodeDecodeError):
        if "\0" not in (text := _as_saved(content)):
            return text.replace("\r\n", "\n")
    raise Stop(
        f"无法识别 {name} 的编码。请在记事本中选择“另存为”，编码选 UTF-8。",
        f"The encoding of {name} is unclear. In Notepad, choose “Save as” and the encoding UTF-8.",
    )


def _as_saved(content: bytes) -> str:
    if content.startswith((BOM_UTF16_LE, BOM_UTF16_BE)):
        return content.decode("utf-16")
    try:
        return content.decode("utf-8-sig")
    except UnicodeDecodeError:
        content.decode("gb2312")  # other encodings would pass as GBK too, with rare characters
        return content.decode("gbk")


def is_plain(file: Path) -> bool:
    """Whether a file is in UTF-8 without Notepad's additions, so that systemd reads what ``read`` does. Raises Stop."""
    content = file.read_bytes()
    return decoded(content, file).encode() == content


def ambiguous_lines(file: Path) -> list[int]:
    """The numbers of the lines that systemd reads differently from ``read``, such as ``A=false # off``. Raises Stop."""
    numbers = []
    for entry in parse_stream(StringIO(decoded(file.read_bytes(), file))):
        text = entry.original.string
        if _as_systemd_reads(text) != (entry.key and (entry.key, entry.value)):
            blank = text[: len(text) - len(text.lstrip())]
            numbers.append(entry.original.line + blank.count("\n"))
    return numbers


def _as_systemd_reads(entry: str) -> tuple[str, str] | None:
    """The name and the value, as systemd.exec(5) describes them for ``EnvironmentFile``. None for a line that it ignores."""
    found = re.fullmatch(r"\s*([A-Za-z_]\w*)[ \t]*=[ \t]*(.*?)\s*", entry, re.DOTALL | re.ASCII)
    if found is None:
        return None
    name, value = found.groups()
    if re.fullmatch(r"'[^']*'", value):
        return name, value[1:-1]
    if re.fullmatch(r'"(?:[^"\\]|\\.)*"', value, re.DOTALL):
        return name, re.sub(r'\\(["\\`$])|\\\n', r"\1", value[1:-1])
    return name, re.sub(r"\\(.?)", r"\1", value)


def parsed(text: str) -> dict[str, str]:
    """The settings in the text of a file."""
    values = dotenv_values(stream=StringIO(text), interpolate=False)
    return {name: value or "" for name, value in values.items()}


def text_of(settings: Mapping[str, str]) -> str:
    """The text of a file, which systemd, Compose and ``parsed`` read alike."""

    def quoted(value: str) -> str:
        if "'" not in value and "\\" not in value:
            return f"'{value}'"
        return '"' + value.replace("\\", "\\\\").replace('"', '\\"') + '"'

    return "".join(f"{name}={quoted(value)}\n" for name, value in settings.items())


def read(file: Path = SUITE) -> dict[str, str]:
    """The settings in a file. A missing file has none. Raises Stop."""
    return parsed(decoded(file.read_bytes(), file)) if file.exists() else {}


def write(settings: Mapping[str, str], file: Path = SUITE) -> None:
    """Replace a file. Only root can read it."""
    if settings == read(file):  # keeps the comments in it
        if file.exists() and not is_plain(file):
            replace(file, decoded(file.read_bytes(), file), 0o600)
        return
    file.parent.mkdir(mode=0o700, exist_ok=True)
    replace(file, text_of(settings), 0o600)


def completed(settings: Mapping[str, str]) -> dict[str, str]:
    """``settings`` with all that nobody is asked for: production, the databases, and new keys."""
    ours = {"GONGYUE_ENVIRONMENT": "production", "GONGYUE_BROKER_URL": ""}
    ours |= {name: secrets.token_hex(32) for name in GENERATED_KEYS}
    for service in SERVICES:
        name, password = database_of(service), secrets.token_hex(32)
        url = f"postgresql+asyncpg://{name}:{password}@127.0.0.1/{name}"
        ours |= {f"{service.upper()}_DATABASE_URL": url, f"{service.upper()}_POOL_SIZE": "5"}
    return {**ours, **settings}


def closed_if_new(settings: Mapping[str, str]) -> dict[str, str]:
    """``settings`` with sign-in closed to other sites, if the installation has no keys yet. An older one may rely on the fallback."""
    is_new = settings.keys().isdisjoint(GENERATED_KEYS)
    return {SIGN_IN_ORIGINS: "none", **settings} if is_new else dict(settings)


def database_of(service: str) -> str:
    """The name of the database of a service, and of its user."""
    return f"gongyue_{service}"


def portable(settings: Mapping[str, str]) -> dict[str, str]:
    """The settings that belong to the association, and move with its data."""
    return {
        name: value
        for name, value in settings.items()
        if value and name.startswith(_OURS) and not name.endswith(_OF_A_MACHINE)
    }


def is_same_installation(here: Mapping[str, str], saved: Mapping[str, str]) -> bool:
    """Whether a backup with the settings ``saved`` was made here. Keys may have been added since."""
    name = "CASES_RECEIPT_KEY"
    return saved.get(name, "").partition(",")[0] in here[name].split(",")


def taken_over(here: Mapping[str, str], saved: Mapping[str, str]) -> dict[str, str]:
    """The settings of a new server that goes on with the data of another one.

    Address and mail account stay, because the installer has just tried them. The officers whom it was told are added.
    """
    taken = {name: value for name, value in portable(saved).items() if name not in _JUST_TRIED}
    roles: dict[str, list[str]] = {}
    for entry in filter(
        str.strip, f"{here.get(OFFICERS, '')},{saved.get(OFFICERS, '')}".split(",")
    ):
        address, *named = entry.lower().split()
        roles[address] = list(dict.fromkeys([*roles.get(address, ()), *named]))
    officers = ", ".join(" ".join([address, *named]) for address, named in roles.items())
    if (
        "GONGYUE_ALLOWED_ORIGINS" in taken
    ):  # these may sign people in because the setting was not set there
        here = {name: value for name, value in here.items() if name != SIGN_IN_ORIGINS}
    return {**here, **taken, OFFICERS: officers}
