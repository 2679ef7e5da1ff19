"""Which contact details belong to whom, and which are in use."""

from datetime import date

from services.membership.personal_data.domain.contacts import ContactVersion
from services.membership.personal_data.domain.people import FoundData

MAILBOX = "office@unit.example"


def found(
    *contacts: tuple[str | None, str | None], representatives: tuple[str, ...] = ()
) -> FoundData:
    """Return the data at a mailbox with these successive names and phone numbers. The last ones are in use."""
    versions = []
    for number, (name, phone) in enumerate(contacts, start=1):
        texts = {"contact_person": name, "contact_email": MAILBOX, "contact_phone": phone}
        version = ContactVersion(
            member_id="mem_1",
            version=number,
            unit_zh="",
            unit_en="",
            texts={field: text for field, text in texts.items() if text},
            is_present=number == len(contacts),
            replaced_on=date(2026, number, 1),
            left_on=None,
            is_interim=False,
            was_erased=False,
            has_open_matter=False,
            shown_person=contacts[-1][0],
            legal_representative="",
            representatives=representatives,
        )
        versions.append(version)
    return FoundData([MAILBOX], [], versions)


def test_a_name_that_is_added_to_the_same_details_is_no_second_person():
    assert not found((None, "1111"), ("杨柳", "1111")).is_shared


def test_an_earlier_phone_number_without_a_name_may_be_another_persons():
    people = found((None, "1111"), ("杨柳", "2222")).people

    assert [(person.name, [*person.phones.values()]) for person in people] == [
        (None, ["1111"]),
        ("杨柳", ["2222"]),
    ]


def test_an_office_phone_belongs_to_each_person_who_had_it():
    people = found(("杨柳", "1111"), ("秦朗", "1111")).people

    assert [[*person.phones.values()] for person in people] == [["1111"], ["1111"]]


def test_a_phone_number_is_in_use_however_it_is_written():
    data = found(("杨柳", "010-1111"), ("杨柳", "010 1111")).own_data()

    assert {held.over_on for held in data} == {None}


def test_a_name_on_a_running_mandate_of_another_account_is_retained():
    (role,) = found(("杨柳", None), representatives=("杨柳", "秦朗")).other_roles()

    assert (role.kind, role.values, role.kept_because) == ("mandate", {"name": "杨柳"}, "in_use")
