"""Storage for officers' authenticator apps (TOTP) and recovery codes, in files next to the token signing key."""

import secrets
import time
from base64 import b32encode
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from pydantic import TypeAdapter, ValidationError

from services.signin.codes import digits_in
from services.signin.signer import Signer
from services.signin.totp import Authenticator, WrongTotpCode
from shared.logs import get_logger

log = get_logger(__name__)

APPS_DIR = "officers"
"""Name of the directory, next to the signing key, with one file for each officer's authenticator app.

An officer without a file gets a new TOTP secret at the next sign-in.
"""

RESET_MARKERS_DIR = "ended-apps"
"""Name of the directory with an empty marker file for each authenticator app that the operator has reset.

A marker is removed once all officers have been notified of the replacement app.
"""

RECOVERY_CODE_COUNT = 10
RECOVERY_CODE_DIGITS = 12
"""Number of digits in a recovery code.

Recovery codes are longer than e-mailed sign-in codes, because ten are valid at a time, and for years.
"""

_APP_JSON = TypeAdapter(Authenticator)


class AuthenticatorOwner(NamedTuple):
    """The officer who owns an authenticator app.

    The app is tied to ``sub``, which stays the same when the e-mail address in ``account`` changes. ``departures``
    counts how often the person has left office. An app set up before the latest departure is invalid.
    """

    sub: str
    account: str
    departures: int = 0


class AuthenticatorStore:
    """The store of all officers' authenticator apps and recovery codes. ``clock`` returns Unix time in seconds."""

    def __init__(self, signer: Signer, clock: Callable[[], float] = time.time) -> None:
        self.clock = clock
        self._signer = signer
        self._in_memory: dict[str, Authenticator] = {}

    def new(self) -> Authenticator:
        """Return an authenticator app with a new TOTP secret. It becomes active once it is saved."""
        return Authenticator(self._signer.key_id, secrets.token_hex(16))

    def find(self, holder: AuthenticatorOwner) -> Authenticator | None:
        """Return the officer's current authenticator app, or None if there is no valid one."""
        app = self._read(holder)
        # The secret cannot be derived from another key.
        if app is None or app.key != self._signer.key_id:
            return None
        return app if app.departures >= holder.departures else None

    def save(self, holder: AuthenticatorOwner, app: Authenticator) -> None:
        """Save ``app`` as the officer's current authenticator app."""
        departures = max(app.departures, holder.departures)
        app = replace(app, account=holder.account, departures=departures)

        file = self._file(holder)
        if file is None:
            self._in_memory[holder.sub] = app
            return

        file.parent.mkdir(mode=0o700, exist_ok=True)
        draft = file.with_name(".draft")
        draft.write_bytes(_APP_JSON.dump_json(app))
        draft.replace(file)

    def secret(self, holder: AuthenticatorOwner, app: Authenticator) -> str:
        """Derive the app's TOTP secret and return it in base32."""
        name = f"authenticator app {app.salt} of {holder.sub}"
        return b32encode(self._signer.secret(name)[:20]).decode()  # the length of a SHA-1 hash

    def verify_totp(
        self, holder: AuthenticatorOwner, app: Authenticator, typed: str
    ) -> Authenticator:
        """Verify a TOTP code and return the app with the code marked as used, without saving it.

        Raise ``WrongTotpCode`` or ``TooManyTotpFailures`` if the code is rejected.
        """
        return app.with_totp_used(digits_in(typed), self.secret(holder, app), self.clock())

    def consume_totp(self, holder: AuthenticatorOwner, app: Authenticator, typed: str) -> None:
        """Verify a TOTP code for the officer's current app, and save it as used or as a failed attempt.

        Raise ``WrongTotpCode`` or ``TooManyTotpFailures`` if the code is rejected.
        """
        try:
            self.save(holder, self.verify_totp(holder, app, typed))
        except WrongTotpCode:
            self.save(holder, app.with_failed_attempt(self.clock()))
            raise

    def consume_recovery_code(self, holder: AuthenticatorOwner, typed: str) -> bool:
        """Consume one of the officer's printed recovery codes. Return False if ``typed`` matches none."""
        with suppress(WrongTotpCode):
            if app := self.find(holder):
                self.save(holder, app.with_recovery_code_used(self._digest(app, typed)))
                log.info("printed_code_used", address=holder.account)
                return True
        return False

    def consume_reset_code(self, holder: AuthenticatorOwner, typed: str) -> bool:
        """Consume the 2FA reset code that a colleague issued to the officer. Return False if it is wrong or has
        expired.
        """
        app = self.find(holder)
        if app is None or not app.matches_reset_code(self._digest(app, typed), self.clock()):
            return False
        self.revoke_reset_code(holder)
        return True

    def generate_recovery_codes(self, holder: AuthenticatorOwner, app: Authenticator) -> list[str]:
        """Generate and return new recovery codes for the officer's current app, invalidating the previous ones."""
        codes = [_generate_code() for _ in range(RECOVERY_CODE_COUNT)]
        self.save(holder, replace(app, printed=tuple(self._digest(app, code) for code in codes)))
        return codes

    def generate_reset_code(
        self, holder: AuthenticatorOwner, app: Authenticator, given_by: str
    ) -> str:
        """Generate and return a one-time reset code with which the officer can replace the current authenticator
        app. ``given_by`` is the address of the colleague who gets to see it.
        """
        code = _generate_code()
        self.save(holder, app.with_reset_code(self._digest(app, code), self.clock(), given_by))
        return code

    def giver_of_reset_code(self, holder: AuthenticatorOwner) -> str:
        """Return the address of the colleague whose reset code for this officer is unused, or an empty string."""
        app = self.find(holder)
        return app.given_by if app and app.given else ""

    def revoke_reset_code(self, holder: AuthenticatorOwner) -> None:
        if app := self.find(holder):
            self.save(holder, replace(app, given="", given_by=""))

    def reset_marker(self, holder: AuthenticatorOwner) -> Path | None:
        """Return the marker file showing that the operator has reset the officer's app, or None if there is none."""
        file = self._file(holder)
        return _marker_path(file) if file and _marker_path(file).exists() else None

    def _digest(self, app: Authenticator, typed: str) -> str:
        return self._signer.secret(f"code {digits_in(typed)} of the app {app.salt}").hex()

    def _file(self, holder: AuthenticatorOwner) -> Path | None:
        folder = self._signer.folder
        if folder is None:
            return None
        return folder / APPS_DIR / holder.sub.replace("/", "%2F")

    def _read(self, holder: AuthenticatorOwner) -> Authenticator | None:
        file = self._file(holder)
        if file is None:
            return self._in_memory.get(holder.sub)
        try:
            return _APP_JSON.validate_json(file.read_bytes()) if file.exists() else None
        except ValidationError:
            raise RuntimeError(f"{file} is damaged. Run: gongyue new-phone {file.name}") from None


def authenticator_files(folder: Path) -> dict[str, Path]:
    """Return the files of all authenticator apps by e-mail address.

    Each file is listed under the officer's original address and the most recently used one. ``folder`` is the directory
    of the signing key.
    """
    files = {file.name: file for file in (folder / APPS_DIR).glob("*@*")}
    for file in list(files.values()):
        with suppress(ValidationError):
            app = _APP_JSON.validate_json(file.read_bytes())
            files.setdefault(app.account or file.name, file)
    return files


def reset_authenticator(file: Path) -> None:
    """Delete an authenticator app's file and leave a reset marker, so that the officer must set up a new app.

    ``file`` is one of the paths from ``authenticator_files``.
    """
    _marker_path(file).parent.mkdir(mode=0o700, exist_ok=True)
    _marker_path(file).touch()
    file.unlink()


def _marker_path(file: Path) -> Path:
    return file.parent.with_name(RESET_MARKERS_DIR) / file.name


def _generate_code() -> str:
    return f"{secrets.randbelow(10**RECOVERY_CODE_DIGITS):0{RECOVERY_CODE_DIGITS}}"
