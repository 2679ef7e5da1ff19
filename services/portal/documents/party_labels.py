"""The labels of the parties in offers and settlements: 甲方, 乙方 and so on. A successor takes its predecessor's."""

from collections.abc import Collection, Sequence
from datetime import datetime

from services.portal.client.cases.disputes import Dispute, DisputeEntry
from services.portal.web.i18n import _, current_language

_CHINESE_LETTERS = "甲乙丙丁戊己庚辛壬癸"


def labels_for_new_offer(dispute: Dispute, claimant: str | None) -> dict[str, str]:
    """Return the present parties' labels by id. The claimant, or its successor, is the first."""
    places = sorted(
        dispute.places, key=lambda place: (place.member_id != claimant, place.member_id)
    )
    holders = dict.fromkeys(place.holder for place in places if place.holder)
    return _labels(list(holders))


def labels_in_settlement(
    dispute: Dispute,
    offer: DisputeEntry,
    *,
    claimant: str | None,
    signers: Collection[str],
    concluded_at: datetime,
) -> dict[str, str]:
    """Return the labels ("Party A", "Party B") that an accepted settlement offer used, by member id. A member that
    replaced a party between the offer and ``concluded_at`` takes over its label.

    A party that absorbed another has both labels. Other ``signers`` follow.
    """
    parties = offer.details.party_order or _claimant_first(offer.details.present_parties, claimant)
    bearers = [_bearer(dispute, party, offer.entered_at, concluded_at) for party in parties]
    bearers += _unrecorded_signers(signers, bearers, claimant)
    return _labels(bearers)


def _unrecorded_signers(
    signers: Collection[str], recorded: Collection[str], claimant: str | None
) -> list[str]:
    """Return the signers that an offer does not name. An offer stored by release 0.3.0 records no parties."""
    return _claimant_first(set(signers) - set(recorded), claimant)


def _claimant_first(parties: Collection[str], claimant: str | None) -> list[str]:
    return sorted(parties, key=lambda party: (party != claimant, party))


def _bearer(dispute: Dispute, party: str, offered_at: datetime, concluded_at: datetime) -> str:
    """Return the member that replaced ``party`` between the offer and the settlement, or else the party itself."""
    places = [place for place in dispute.places if place.holder_at(offered_at) == party]
    holders = {holder for place in places if (holder := place.holder_at(concluded_at))}
    return party if party in holders else min(holders, default=party)


def _labels(parties: Sequence[str]) -> dict[str, str]:
    """Label the parties in order, with numbers if there are too few letters. A repeated party gets several labels."""
    letters = _CHINESE_LETTERS if current_language.get() == "zh" else "ABCDEFGHIJ"
    labels: dict[str, list[str]] = {}

    for index, party in enumerate(parties):
        if len(parties) > len(letters):
            label = _("Party %(number)d", number=index + 1)
        else:
            label = _("Party %(letter)s", letter=letters[index])
        labels.setdefault(party, []).append(label)

    return {party: _(", ").join(party_labels) for party, party_labels in labels.items()}
