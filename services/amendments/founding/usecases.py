"""Use cases for founding the convention: listing the initiating units, signing and publishing (Art. 26)."""

import asyncio
from collections.abc import Iterable, Sequence
from dataclasses import replace

from services.amendments.convention import store as convention
from services.amendments.convention.domain.version import Version
from services.amendments.convention.errors import ConventionNotImported, VersionUnknown
from services.amendments.convention.usecases import publish_version
from services.amendments.founding import store
from services.amendments.founding.domain.founding import (
    MAX_INITIATING_UNITS,
    Founding,
    InitiatingUnit,
    create_founding,
)
from services.amendments.founding.domain.founding_emails import (
    FoundingEmail,
    emails_about_list,
    emails_about_text,
)
from services.amendments.founding.domain.founding_list import (
    FoundingList,
    ListedFounder,
    namesake_doubts,
    parse_initiating_units,
)
from services.amendments.founding.errors import AlreadyValid, TextChanged
from shared.contracts import amendments as events
from shared.contracts.amendments import SignatoryAddressed
from shared.db.transaction import Transaction
from shared.kernel.actor import Issuer, Subject
from shared.kernel.ids import new_id
from shared.kernel.rulebook import Rulebook
from shared.lists.doubts import Doubt

FIRST_VERSION = 1


async def name_initiating_units(
    tx: Transaction,
    units: Sequence[InitiatingUnit],
    table: str | None,
    issuer: Issuer,
    *,
    dry_run: bool = False,
) -> tuple[Founding, list[Doubt]]:
    """Set the list of units that found the convention, from ``units`` and from the spreadsheet rows in ``table``.

    Returns the founding and warnings about the list, and e-mails the affected signatories. The list can be replaced
    until all units have signed. If only units with a valid signature remain, the convention becomes valid at once.

    Raises ConventionNotImported, AlreadyValid, ListNotAcceptable, SectorUnknown and FoundingBegun.
    """
    locked_convention = await convention.lock_convention(tx)
    try:
        version = await convention.get_version(tx, FIRST_VERSION)
    except VersionUnknown:
        raise ConventionNotImported from None
    if version.in_force_on is not None:
        raise AlreadyValid

    rulebook = await convention.get_rulebook(tx, version.rulebook_version)
    for index, unit in enumerate(units):
        rulebook.check_sectors(unit.sectors, f"/units/{index}/sectors")

    pasted = FoundingList()
    if table or not units:
        free_places = MAX_INITIATING_UNITS - len(units)
        pasted = await asyncio.to_thread(
            parse_initiating_units, table or "", rulebook.sectors, issuer, free_places
        )

    entries = [*map(ListedFounder, units), *pasted.entries]
    founding = create_founding(version.text.digest, [entry.unit for entry in entries], tx.now)
    doubts = sorted([*namesake_doubts(entries), *pasted.doubts], key=lambda doubt: doubt.place)

    earlier = await store.find_founding(tx)
    if earlier is not None:
        founding.replace_earlier(earlier)
    is_complete = founding.complete(rulebook, tx.now, tx.today)
    if dry_run:
        return founding, doubts

    if is_complete:
        await tx.publish(_founded_event(locked_convention.id, founding))
    await store.save_founding(tx, founding)
    await _send_emails(tx, founding, emails_about_list(earlier.units if earlier else (), founding))
    return founding, doubts


async def reset_signatures_if_changed(
    tx: Transaction, founding: Founding, version: Version, rulebook: Rulebook
) -> None:
    """Clear the founding's signatures and ask for new ones if a re-imported ``version`` changes the text or rules.

    This must be called before ``version`` is saved.
    """
    signed_version = await convention.get_version(tx, FIRST_VERSION)
    if (signed_version.text.digest, signed_version.rulebook_version) != (
        version.text.digest,
        rulebook.version,
    ):
        founding.change_text(version.text.digest, rulebook, tx.now)
        await store.save_founding(tx, founding)
        await _send_emails(tx, founding, emails_about_text(founding))


async def sign_convention(
    tx: Transaction, subject: Subject, text_digest: str | None, rulebook_version: int | None
) -> Founding:
    """Sign the convention for the initiating units that ``subject`` represents. The last signature makes it valid.

    ``text_digest`` and ``rulebook_version`` identify what the signatory has read. Raises ``TextChanged`` if either is
    out of date. None skips the check.
    """
    locked_convention = await convention.lock_convention(tx)
    founding = await store.lock_founding(tx)
    version = await convention.get_version(tx, FIRST_VERSION)
    rulebook = await convention.get_rulebook(tx, version.rulebook_version)

    is_complete = founding.sign(subject, rulebook=rulebook, now=tx.now, today=tx.today)
    text_has_changed = text_digest not in (None, version.text.digest)
    rules_have_changed = rulebook_version not in (None, rulebook.version)
    if text_has_changed or rules_have_changed:
        raise TextChanged

    await store.save_founding(tx, founding)
    if is_complete:
        await tx.publish(_founded_event(locked_convention.id, founding))
    return founding


async def publish_convention(tx: Transaction) -> Founding:
    """Publish the signed convention, which takes effect today (Art. 31)."""
    await convention.lock_convention(tx)
    founding = await store.lock_founding(tx)
    founding.publish(tx.now, tx.today)
    await store.save_founding(tx, founding)

    version = replace(
        await convention.get_version(tx, FIRST_VERSION),
        valid_on=founding.valid_on,
        in_force_on=tx.today,
        promulgated_at=tx.now,
    )
    await publish_version(tx, version, "founding")
    return founding


async def publish_when_due(tx: Transaction) -> int:
    """Publish the signed convention automatically if its publication deadline has passed.

    Returns 1 if the convention was published, otherwise 0.
    """
    if not await _is_due(tx):
        return 0

    await convention.lock_convention(tx)
    if not await _is_due(tx):  # a secretary or another process has just published it
        return 0

    await publish_convention(tx)
    return 1


async def _is_due(tx: Transaction) -> bool:
    due_at = await store.next_publication(tx)
    return due_at is not None and due_at <= tx.now


async def _send_emails(
    tx: Transaction, founding: Founding, emails: Iterable[FoundingEmail]
) -> None:
    """Publish one event for each e-mail, which the notifications service then sends."""
    await tx.publish(
        *(
            SignatoryAddressed(
                letter_id=new_id("ltr"),
                reason=email.reason,
                email=email.address,
                legal_name_zh=str(email.unit.particulars["legal_name_zh"]),
                legal_name_en=str(email.unit.particulars["legal_name_en"]),
                units_count=len(founding.units),
                dropped=email.dropped,
                entered=email.entered,
                is_valid=founding.valid_at is not None,
            )
            for email in emails
        )
    )


def _founded_event(convention_id: str, founding: Founding) -> events.ConventionFounded:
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
