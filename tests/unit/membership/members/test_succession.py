"""Which name in the register calls for a registrar's decision."""

from dataclasses import replace

from services.membership.members.domain.succession import open_succession
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import ParticularsRow
from tests.unit.membership.examples import DAY, NOW, PARTICULARS, SHANGHAI, TODAY, member


def naming(*names: tuple[int, str]) -> Member:
    """Return Zhang's member, whose register has these names from these numbers of days ahead."""
    unit = member()
    unit.particulars = [
        ParticularsRow(
            valid_from=TODAY + days * DAY,
            entered_version=version,
            particulars=replace(PARTICULARS, legal_representative=name),
            is_pending=days > 0,
        )
        for version, (days, name) in enumerate(names)
    ]
    return unit


def test_the_first_other_name_counts() -> None:
    succession = open_succession(naming((0, "张三"), (3, "李四"), (6, "王五")), NOW, SHANGHAI)

    assert succession
    assert (succession.successor, succession.effective_on) == ("李四", TODAY + 3 * DAY)


def test_a_scheduled_name_that_was_replaced_does_not_count() -> None:
    assert open_succession(naming((0, "张三"), (3, "李四"), (3, "张三")), NOW, SHANGHAI) is None


def test_an_empty_name_does_not_count() -> None:
    assert open_succession(naming((0, "")), NOW, SHANGHAI) is None
