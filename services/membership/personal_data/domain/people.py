"""Tells one person's data from that of the other contact persons who have used the same mailbox."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from services.membership.personal_data.domain.contacts import (
    ContactValue,
    ContactVersion,
    names_of,
    values_in,
    with_contacts,
)
from services.membership.personal_data.domain.held import EMAIL, PERSON, PHONE, HeldData
from shared.kernel.personal import KeptBecause, PersonalDataFinding, PlaceKind


@dataclass(slots=True)
class ContactPerson:
    """A person who has used a mailbox. Each phone number without a name counts as a person whose ``name`` is None.

    ``ids`` refer to the versions and mandates that have the person's data. Any of them identifies the person.
    """

    name: str | None
    ids: list[str] = field(default_factory=list)
    phones: dict[ContactValue, str] = field(default_factory=dict)
    member_ids: set[str | None] = field(default_factory=set)

    @property
    def values(self) -> set[ContactValue]:
        return names_of([self.name or ""]) | self.phones.keys()


@dataclass(frozen=True)
class FoundData:
    """All that is stored under an account and its addresses, whoever was behind them.

    ``versions`` has all contact details of the members concerned, also those with other addresses. ``chosen`` has the
    ids of the people whom a registrar chose, or is None.
    """

    addresses: Collection[str]
    records: Sequence[HeldData]
    versions: Sequence[ContactVersion]
    chosen: Collection[str] | None = None

    @cached_property
    def _at_mailbox(self) -> list[ContactVersion]:
        addresses = {ContactValue.of(EMAIL, address) for address in self.addresses}
        return [version for version in self.versions if version.value(EMAIL) in addresses]

    @cached_property
    def people(self) -> list[ContactPerson]:
        """The contact persons at the mailbox, in the order in which they were recorded."""
        people: dict[ContactValue | None, ContactPerson] = {}
        for version in self._at_mailbox:
            phone = version.value(PHONE) if self._has_own_phone(version) else None
            if phone or PERSON in version.texts:
                new_person = ContactPerson(version.texts.get(PERSON))
                person = people.setdefault(version.value(PERSON) or phone, new_person)
                person.ids.append(f"{version.member_id}-{version.version}")
                person.member_ids.add(version.member_id)
                if phone:
                    person.phones.setdefault(phone, version.texts[PHONE])

        for mandate in (record for record in self.records if record.is_contact_mandate):
            name = mandate.values["name"]
            person = people.setdefault(ContactValue.of(PERSON, name), ContactPerson(name))
            person.ids.append(mandate.place.id)
            person.member_ids.add(mandate.member_id)
        return list(people.values())

    def _has_own_phone(self, version: ContactVersion) -> bool:
        """Check whether a version's phone number belongs to the person whom it names, or else to an unnamed person.

        If a name and a number are changed one after the other, the version in between mixes two people.
        """
        name = version.value(PERSON)
        phone = version.value(PHONE)
        is_anothers = any(
            other.value(PHONE) == phone and other.value(PERSON) not in (None, name)
            for other in self._at_mailbox
        )
        has_another = any(
            other.value(PERSON) == name and other.value(PHONE) not in (None, phone)
            for other in self._at_mailbox
        )
        return not (is_anothers and (name is None or (version.is_interim and has_another)))

    @property
    def is_shared(self) -> bool:
        """Whether several people have used the mailbox. One whose data has been deleted counts, and may ask again."""
        has_erased_person = any(
            version.was_erased and PERSON not in version.texts for version in self._at_mailbox
        )
        return len(self.people) + has_erased_person > 1

    @property
    def awaits_choice(self) -> bool:
        return self.is_shared and self.chosen is None

    def is_chosen(self, person: ContactPerson) -> bool:
        return any(id in (self.chosen or ()) for id in person.ids)

    @cached_property
    def _other_people(self) -> list[ContactPerson]:
        if self.chosen is None and not self.is_shared:
            return []
        return [person for person in self.people if not self.is_chosen(person)]

    @cached_property
    def _values_of_others(self) -> set[ContactValue]:
        own = {value for person in self.people if self.is_chosen(person) for value in person.values}
        return {value for person in self._other_people for value in person.values} - own

    @cached_property
    def _own_values(self) -> set[tuple[str | None, ContactValue]]:
        """The person's contact details and names, each with the id of the member that has it."""
        found: set[tuple[str | None, ContactValue]] = {
            (version.member_id, value) for version in self._at_mailbox for value in version.values
        }
        found |= {
            (record.member_id, value) for record in self.records for value in values_in(record)
        }
        return {
            (member_id, value) for member_id, value in found if value not in self._values_of_others
        }

    def own_data(self) -> Iterator[HeldData]:
        """Yield the person's records, and each of the person's contact details wherever the member has it."""
        shared_at = {member_id for person in self._other_people for member_id in person.member_ids}

        for held in with_contacts(self.records, self.versions):
            values = values_in(held)
            if held.place.kind is not PlaceKind.CONTACT:
                if values.isdisjoint(self._values_of_others):
                    yield held
            elif all((held.member_id, value) in self._own_values for value in values):
                yield replace(
                    held, is_shared=held.place.field == EMAIL and held.member_id in shared_at
                )

    def names_another(self, finding: PersonalDataFinding) -> bool:
        """Check whether a permanent record of the account has the name of another person at the mailbox."""
        return not names_of([finding.values.get("name", "")]).isdisjoint(self._values_of_others)

    def other_roles(self) -> Iterator[PersonalDataFinding]:
        """Yield where the same member still shows the person's name: as its legal representative, or on a mandate."""
        listed = {
            (record.member_id, value)
            for record in self.records
            if record.place.kind is PlaceKind.MANDATE and record.over_on is None
            for value in values_in(record)
        }
        found = {}
        for version in self.versions:
            roles = [
                (PlaceKind.LEGAL_REPRESENTATIVE, version.legal_representative, KeptBecause.RECORD)
            ]
            roles += [
                (PlaceKind.MANDATE, name, KeptBecause.IN_USE) for name in version.representatives
            ]

            for kind, name, reason in roles:
                value = (version.member_id, ContactValue.of(PERSON, name))
                is_listed = kind is PlaceKind.MANDATE and value in listed
                if name and value in self._own_values and not is_listed:
                    found[kind, value] = PersonalDataFinding(
                        kind=kind,
                        path=f"members/{version.member_id}",
                        unit_zh=version.unit_zh,
                        unit_en=version.unit_en,
                        values={"name": name},
                        kept_because=reason,
                    )
        yield from found.values()
