"""Lookup of officers and their roles, for issuing tokens.

The data comes from the membership service. ``GONGYUE_OFFICERS`` supplies the changes that the service has not recorded
yet.
"""

import asyncio
from collections.abc import Mapping
from http import HTTPStatus
from typing import Any

import httpx

from services.portal.api import Api, Refused, Visitor
from services.signin.signer import Signer
from services.signin.state_files import StateFile
from shared.kernel.actor import Role, Subject
from shared.kernel.officer import Officer, RolesByAddress

CACHE_FILE = "offices.json"
"""Name of the file, next to the signing key, that caches officer lookups for use while the membership service is
down.
"""

LOOKUP_TIMEOUT_SECONDS = 5


class OfficerDirectory:
    """A cache of officers and external reviewers by e-mail address, as of the last ``look_up`` of each address.

    ``named`` holds the officers listed in ``GONGYUE_OFFICERS``.
    """

    def __init__(self, named: RolesByAddress, signer: Signer, http: httpx.AsyncClient) -> None:
        self._configured_officers = named
        self._signer = signer
        self._http = http
        self._file = StateFile(signer.folder, CACHE_FILE)
        self._records: dict[str, Mapping[str, Any]] = self._file.load()

    async def look_up(self, address: str) -> None:
        """Refresh the cached officer for this address from the membership service.

        If the service is unavailable, the cached data is left unchanged.
        """
        api = Api(self._http, Visitor(self._signer.token(sub=address)), "en")
        try:
            async with asyncio.timeout(LOOKUP_TIMEOUT_SECONDS):
                record = await api.get("officers/self")
        except TimeoutError:
            return
        except Refused as refused:
            if refused.status == HTTPStatus.NOT_FOUND and address in self._records:
                del self._records[address]
                self._file.save(self._records)
            return

        if record != self._records.get(address):
            # Update the officer's other cached addresses too, so that ``is_replaced`` recognizes a previous one.
            addresses_of_officer = [
                cached_address
                for cached_address, cached in self._records.items()
                if cached["id"] == record["id"]
            ]
            self._records |= dict.fromkeys([address, *addresses_of_officer], record)
            self._file.save(self._records)

    def of(self, address: str) -> Officer | None:
        """Return the officer who signs in with this address, or None if there is none."""
        officer = self._in_office(address)
        return officer if officer and officer.account == address else None

    def is_replaced(self, address: str) -> bool:
        """Check whether this is an officer's previous e-mail address.

        The address may have a new owner, who must not be able to sign in as that officer.
        """
        officer = self._in_office(address)
        return officer is not None and officer.account != address and address in officer.accounts

    def _in_office(self, address: str) -> Officer | None:
        """Return the cached officer for an address with ``GONGYUE_OFFICERS`` applied, or None if not in office."""
        record = self._records.get(address, {})
        officer = Officer(
            id=record.get("id", ""),
            subject=Subject(self._signer.issuer, record.get("sub", address)),
            name=record.get("name", address),
            account=record.get("account", address),
            roles=frozenset(map(Role, record.get("roles") or ())),
            only_case=record.get("only_case"),
            set_as=record.get("set_as"),
            departures=record.get("departures", 0),
        ).with_settings(self._configured_officers)
        return officer if officer.is_in_office else None
