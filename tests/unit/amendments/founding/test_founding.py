"""The founding of the convention: naming the initiating units, signing and publishing (Art. 26)."""

from datetime import timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.amendments.founding.domain.founding import Founding, InitiatingUnit, create_founding
from services.amendments.founding.domain.lifecycle import FoundingStatus
from services.amendments.founding.errors import SignedAlready, UnitNotAcceptable, UnitsNotDistinct
from shared.kernel.actor import Subject
from shared.kernel.errors import NotFound
from shared.kernel.lifecycle import NotAllowedNow
from tests.support.amendments.founders import NOW, TODAY, an_identifier, person, sign_founding


def a_unit(
    place: int,
    entrusted: Subject | None = None,
    identifier: str | None = None,
    name: str = "甲公司",
) -> InitiatingUnit:
    return InitiatingUnit(
        identifier or an_identifier(place),
        {
            "legal_name_zh": name,
            "legal_name_en": "Unit Ltd.",
            "sectors": ["access_service"],
            "legal_representative": "张磊",
            "contact_email": "office@unit.example",
        },
        person(f"legal {place}"),
        entrusted,
    )


def a_founding(count: int = 2) -> Founding:
    return create_founding("d" * 64, [a_unit(n) for n in range(count)], NOW)


@given(st.integers(1, 12).flatmap(lambda n: st.permutations(range(n))))
def test_the_last_signature_makes_the_convention_valid(order: list[int]) -> None:
    founding = a_founding(len(order))
    last = [sign_founding(founding, f"legal {n}", days) for days, n in enumerate(order)]
    assert last == [False] * (len(order) - 1) + [True]
    assert founding.status is FoundingStatus.VALID
    assert founding.valid_on == TODAY + timedelta(days=len(order) - 1)


def test_a_unit_signs_once_by_its_legal_or_entrusted_representative() -> None:
    founding = create_founding("d" * 64, [a_unit(1, person("entrusted")), a_unit(2)], NOW)
    assert not sign_founding(founding, "entrusted")
    with pytest.raises(SignedAlready):
        sign_founding(founding, "legal 1")
    with pytest.raises(SignedAlready):
        sign_founding(founding, "entrusted")
    with pytest.raises(NotFound):
        sign_founding(founding, "somebody")
    assert founding.units[0].signed_by == person("entrusted")
    assert founding.status is FoundingStatus.NAMED
    assert founding.valid_on is None


def test_one_person_can_sign_for_several_units() -> None:
    founding = create_founding("d" * 64, [a_unit(1, person("x")), a_unit(2, person("x"))], NOW)
    assert sign_founding(founding, "x")


def test_a_founding_needs_at_least_one_unit_and_different_units() -> None:
    with pytest.raises(UnitsNotDistinct):
        create_founding("d" * 64, [], NOW)
    with pytest.raises(UnitsNotDistinct) as refusal:
        create_founding("d" * 64, [a_unit(1), a_unit(2), a_unit(1)], NOW)
    assert [error["pointer"] for error in refusal.value.errors] == ["/units/2/identifier"]


@pytest.mark.parametrize(("day", "is_late"), [(0, False), (30, False), (31, True)])
def test_a_publication_after_30_days_is_late_but_valid(day: int, is_late: bool) -> None:
    founding = a_founding(1)
    sign_founding(founding, "legal 0")
    assert founding.publish_by == TODAY + timedelta(days=30)
    assert founding.basis is not None
    assert (founding.basis.rule, founding.basis.article) == ("founding.publication_term", "26")
    assert founding.is_late(TODAY + timedelta(days=day)) is is_late
    founding.publish(NOW + timedelta(days=day), TODAY + timedelta(days=day))
    assert founding.status is FoundingStatus.PUBLISHED
    assert founding.is_late(TODAY + timedelta(days=99)) is is_late


def test_a_convention_can_be_published_only_once_and_only_after_all_signatures() -> None:
    founding = a_founding()
    with pytest.raises(NotAllowedNow):
        founding.publish(NOW, TODAY)
    sign_founding(founding, "legal 0")
    sign_founding(founding, "legal 1")
    founding.publish(NOW, TODAY)
    with pytest.raises(NotAllowedNow):
        founding.publish(NOW, TODAY)


def test_units_with_wrong_identifiers_or_names_are_refused() -> None:
    units = [
        a_unit(1, identifier="91110108000000001X"),  # wrong check character
        a_unit(2),
        a_unit(3, identifier="short"),
        a_unit(4, name="=1+1"),  # a spreadsheet formula
        a_unit(5, name="甲\u0331\u0332\u0333\u0334"),  # too many combining marks
    ]

    with pytest.raises(UnitNotAcceptable) as refusal:
        create_founding("d" * 64, units, NOW)

    assert [error["pointer"] for error in refusal.value.errors] == [
        "/units/0/identifier",
        "/units/2/identifier",
        "/units/3/legal_name_zh",
        "/units/4/legal_name_zh",
    ]
