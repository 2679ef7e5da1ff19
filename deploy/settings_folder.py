"""The operator's folder with ``settings.env``, and with ``secrets.env`` for the generated passwords and keys."""

import sys
from collections.abc import Callable
from pathlib import Path

from deploy.files import format_env, parse_env, write_atomically
from deploy.production_settings import secrets_for

OPERATOR_SETTINGS_FILE = "settings.env"
SECRETS = "secrets.env"
_NOTE = "# Generated passwords and keys. Back up this file: stored data depends on the keys.\n"


def build_from[Result](
    folder: Path, build: Callable[[dict[str, str]], Result], manual: str
) -> Result:
    """Call ``build`` with the folder's settings and secrets, and save the secrets that had to be generated.

    If ``build`` raises ``ValueError``, exit and write nothing.
    """
    try:
        if not (folder / OPERATOR_SETTINGS_FILE).is_file():
            raise ValueError(f"the file does not exist. See {manual}")
        operator_settings = {
            name: value for name, value in _read(folder / OPERATOR_SETTINGS_FILE).items() if value
        }
        keys = secrets_for({**_read(folder / SECRETS), **operator_settings})
        result = build({**operator_settings, **keys})
    except (ValueError, OSError) as error:
        sys.exit(f"Nothing was written. In {folder / OPERATOR_SETTINGS_FILE}:\n{error}")

    write_atomically(folder / SECRETS, _NOTE + format_env(keys), 0o600)
    return result


def _read(file: Path) -> dict[str, str]:
    return parse_env(file.read_text(encoding="utf-8-sig")) if file.exists() else {}
