"""Founding the convention: naming the initiating units, their signatures, and the publication (Art. 26)."""

import asyncio
from collections.abc import Iterable, Sequence
from dataclasses import replace

from services.amendments.convention import store as convention
from services.amendments.convention.domain.version import Version
from services.amendments.convention.errors import ConventionNotImported, VersionUnknown
from services.amendments.convention.usecases import publish_version
from services.amendments.founding import store
from services.amendments.founding.domain.founding import MOST_UNITS, Founding, InitiatingUnit, begin
from services.amendments.founding.domain.founding_letters import (
    Letter,
    letters_about_list,
    letters_about_text,
)
from services.amendments.founding.domain.founding_list import listed_units
from services.amendments.founding.errors import AlreadyValid, TextChanged
from shared.contracts import amendments as events
from shared.contracts.amendments import SignatoryAddressed
from shared.db.transaction import Work
from shared.kernel.actor import Issuer, Subject
from shared.kernel.ids import new_id
from shared.kernel.rulebook import Rulebook

FIRST = 1


async def name_initiating_units(
    work: Work, units: Sequence[InitiatingUnit], table: str | None, issuer: Issuer
) -> Founding:
    """Name the units that found the convention, one by one or in a ``table``. They can be named again until all have signed.

    Raises ConventionNotImported, AlreadyValid, ListNotAcceptable, SectorUnknown and FoundingBegun.
    """
    locked = await convention.lock_convention(work)
    try:
        version = await convention.get_version(work, FIRST)
    except VersionUnknown:
        raise ConventionNotImported from None
    if version.in_force_on is not None:
        raise AlreadyValid
    rulebook = await convention.get_rulebook(work, version.rulebook_version)
    for number, unit in enumerate(units):
        rulebook.check_sectors(unit.sectors, f"/units/{number}/sectors")
    if table or not units:
        free = MOST_UNITS - len(units)
        listed = await asyncio.to_thread(listed_units, table or "", rulebook.sectors, issuer, free)
        units = [*units, *listed]
    founding = begin(version.text.digest, units, work.now)
    earlier = await store.find_founding(work)
    if earlier is not None:
        founding.replace_earlier(earlier)
    if founding.complete(rulebook, work.now, work.today):
        await work.announce(_founded(locked.id, founding))
    await store.save_founding(work, founding)
    await _send(work, founding, letters_about_list(earlier.units if earlier else (), founding))
    return founding


async def follow_text(work: Work, founding: Founding, version: Version, rulebook: Rulebook) -> None:
    """Ask for new signatures if ``version`` has another text or other rules. Call it before ``version`` is saved."""
    signed = await convention.get_version(work, FIRST)
    if (signed.text.digest, signed.rulebook_version) != (version.text.digest, rulebook.version):
        founding.change_text(version.text.digest, rulebook, work.now)
        await store.save_founding(work, founding)
        await _send(work, founding, letters_about_text(founding))


async def sign_convention(
    work: Work, subject: Subject, text_digest: str | None, rulebook_version: int | None
) -> Founding:
    """Sign for the units that ``subject`` represents. The last signature makes the convention valid.

    ``text_digest``, ``rulebook_version``: what ``subject`` has read, None if it does not say. Raises TextChanged.
    """
    locked = await convention.lock_convention(work)
    founding = await store.lock_founding(work)
    version = await convention.get_version(work, FIRST)
    rulebook = await convention.get_rulebook(work, version.rulebook_version)
    is_valid = founding.sign(subject, rulebook=rulebook, now=work.now, today=work.today)
    if text_digest not in (None, version.text.digest) or rulebook_version not in (
        None,
        rulebook.version,
    ):
        raise TextChanged
    await store.save_founding(work, founding)
    if is_valid:
        await work.announce(_founded(locked.id, founding))
    return founding


async def publish_convention(work: Work) -> Founding:
    """Publish the signed text. It is in force from today on (Art. 31)."""
    await convention.lock_convention(work)
    founding = await store.lock_founding(work)
    founding.publish(work.now, work.today)
    await store.save_founding(work, founding)
    version = replace(
        await convention.get_version(work, FIRST),
        valid_on=founding.valid_on,
        in_force_on=work.today,
        promulgated_at=work.now,
    )
    await publish_version(work, version, "founding")
    return founding


async def publish_when_due(work: Work) -> int:
    """Publish the signed text if no secretary has done so by the last day. Returns the number of texts, 0 or 1."""
    if not await _is_due(work):
        return 0
    await convention.lock_convention(work)
    if not await _is_due(work):  # a secretary or another process was faster
        return 0
    await publish_convention(work)
    return 1


async def _is_due(work: Work) -> bool:
    due_at = await store.next_publication(work)
    return due_at is not None and due_at <= work.now


async def _send(work: Work, founding: Founding, letters: Iterable[Letter]) -> None:
    await work.announce(
        *(
            SignatoryAddressed(
                letter_id=new_id("ltr"),
                reason=letter.reason,
                email=letter.address,
                legal_name_zh=str(letter.unit.particulars["legal_name_zh"]),
                legal_name_en=str(letter.unit.particulars["legal_name_en"]),
                units_count=len(founding.units),
                dropped=letter.dropped,
                entered=letter.entered,
                is_valid=founding.valid_at is not None,
            )
            for letter in letters
        )
    )


def _founded(convention_id: str, founding: Founding) -> events.ConventionFounded:
    return events.ConventionFounded.model_validate(
        {
            "convention_id": convention_id,
            "valid_on": founding.valid_on,
            "initiating_units": [
                {
                    **unit.particulars,
                    "identifier": unit.identifier,
                    "subject_issuer": unit.legal_representative.issuer,
                    "subject_sub": unit.legal_representative.sub,
                }
                for unit in founding.units
            ],
        }
    )
