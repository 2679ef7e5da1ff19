"""The list of founding units: parsing it, replacing it, and notifying the signatories (Art. 26)."""

from dataclasses import replace

import pytest

from services.amendments.founding.domain.founding import Founding, create_founding
from services.amendments.founding.domain.founding_emails import (
    emails_about_list,
    emails_about_text,
)
from services.amendments.founding.domain.founding_list import (
    namesake_doubts,
    parse_initiating_units,
)
from services.amendments.founding.errors import ListNotAcceptable, SectorGone
from shared.kernel.actor import Issuer
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook, Sector
from tests.support.amendments.founders import NOW, an_identifier, sign_founding
from tests.support.data import read_data_file

BY_MAIL = Issuer("https://issuer.test", names_addresses=True)
SECTORS = (Sector("growing", "种植", "Growing"), Sector("trade", "贸易", "Trade"))
HEADER = "单位名称\t信用代码\t行业\t法人\t邮箱\t法人邮箱\t备注"


def row(n: int, sector: str = "种植", signs_in: str = "", note: str = "") -> str:
    return f"第{n}公司\t{an_identifier(n)}\t{sector}\t张磊\tU{n}@tea.example\t{signs_in}\t{note}"


def units_in(text: str):
    return [entry.unit for entry in parse_initiating_units(text, SECTORS, BY_MAIL).entries]


def founding_from_rows(*rows: str) -> Founding:
    return create_founding("d" * 64, units_in("\n".join([HEADER, *rows])), NOW)


def emails_after_replacing(earlier: Founding, *rows: str) -> set[tuple[str, str]]:
    later = founding_from_rows(*rows)
    later.replace_earlier(earlier)
    emails = emails_about_list(earlier.units, later)
    return {(one.address.partition("@")[0], one.reason) for one in emails}


@pytest.mark.parametrize("between", ["\t", ","])
def test_pasted_list_is_parsed_with_tabs_or_commas(between: str) -> None:
    lines = [
        "发起单位名单",
        HEADER,
        row(1, "Trade、种植", note='"两\n行"'),
        "\t\t",
        row(2).rstrip(),
    ]
    one, two = units_in("\r\n".join(lines).replace("\t", between))
    assert (one.sectors, two.legal_representative.sub) == (["growing", "trade"], "u2@tea.example")


@pytest.mark.parametrize(
    ("lines", "mistakes"),
    [
        ([HEADER], ["no_units"]),
        ([HEADER, *map(row, range(201))], ["too_many_units"]),
        ([row(1), HEADER, row(2)], ["above_the_columns 1"]),
        ([HEADER.replace("行业", "税号")], ["missing_column sectors", "column_twice identifier"]),
        ([HEADER, row(1, note='"'), row(2), row(3, note='"')], ["quotation_mark 2"]),
        ([HEADER, row(1), row(2, note='"')], ["quotation_mark 3"]),
        (
            [HEADER, row(1, "采矿"), "", row(1), row(2, "", "nobody")],
            [
                "unknown_sector 2 sectors",
                "unit_twice 4 identifier",
                "wrong 5 representative_email",
                "empty 5 sectors",
            ],
        ),
    ],
)
def test_each_error_is_reported_with_its_line_and_column(
    lines: list[str], mistakes: list[str]
) -> None:
    with pytest.raises(ListNotAcceptable) as refusal:
        parse_initiating_units("\n".join(lines), SECTORS, BY_MAIL)
    assert [" ".join(map(str, one.values())) for one in refusal.value.errors] == mistakes


def test_totals_are_skipped_and_former_members_are_named():
    lines = [HEADER, row(1), HEADER, row(2, note="已注销"), "合计\t2"]
    found = parse_initiating_units("\n".join(lines), SECTORS, BY_MAIL)
    assert [entry.line for entry in found.entries] == [2, 4]
    assert {doubt.id for doubt in found.doubts} == {"status:4", "not_a_unit:5"}


@pytest.mark.parametrize(("confirmation", "lines"), [("", [2, 3]), ("第1公司", [])])
def test_units_with_the_same_name_are_named_until_it_is_confirmed(confirmation, lines):
    second = row(2, note=confirmation).replace("第2公司", "第１ 公司")
    text = "\n".join([HEADER.replace("备注", "确认名称"), row(1), second])
    entries = parse_initiating_units(text, SECTORS, BY_MAIL).entries
    assert [doubt.place for doubt in namesake_doubts(entries)] == lines


def test_one_company_with_two_identifiers_is_named():
    table = read_data_file("spreadsheets/founders.tsv").decode()
    entries = parse_initiating_units(table, REFERENCE_RULEBOOK.sectors, BY_MAIL).entries
    assert [(one.place, one.detail) for one in namesake_doubts(entries)] == [(2, "3"), (3, "2")]


def test_the_contact_person_does_not_sign_in_place_of_the_legal_representative():
    header = "单位名称\t信用代码\t行业\t法人\t邮箱\t联系人\t邮箱"
    with pytest.raises(ListNotAcceptable) as refusal:
        units_in(f"{header}\n{row(1, signs_in='李例', note='clerk@tea.example')}")
    assert refusal.value.errors == [{"code": "column_twice", "column": "contact_email"}]


def test_line_break_in_a_unit_name_is_removed() -> None:
    (unit,) = founding_from_rows(row(1).replace("第1公司", '"示例\n公司"')).units
    assert unit.particulars["legal_name_zh"] == "示例公司"


def test_list_is_rejected_if_email_sign_in_is_unavailable() -> None:
    with pytest.raises(ListNotAcceptable) as refusal:
        parse_initiating_units(
            f"{HEADER}\n{row(1)}", SECTORS, replace(BY_MAIL, names_addresses=False)
        )
    assert refusal.value.errors == [{"code": "no_sign_in_by_mail"}]


@pytest.fixture
def founding() -> Founding:
    """A list of three units, of which only the first has signed."""
    founding = founding_from_rows(row(1), row(2), row(3))
    sign_founding(founding, "u1@tea.example")
    return founding


def test_a_reordered_list_asks_only_the_units_that_have_not_signed(founding: Founding) -> None:
    assert emails_after_replacing(founding, row(3), row(2), row(1)) == {
        ("u2", "asked"),
        ("u3", "asked"),
    }


def test_dropping_a_unit_notifies_it_and_the_units_that_have_signed(founding: Founding) -> None:
    assert emails_after_replacing(founding, row(1), row(2)) == {
        ("u1", "list_changed"),
        ("u3", "dropped"),
    }


def test_adding_a_unit_asks_it_and_notifies_the_units_that_have_signed(founding: Founding) -> None:
    assert emails_after_replacing(founding, *map(row, (1, 2, 3, 4))) == {
        ("u1", "list_changed"),
        ("u4", "asked"),
    }


def test_a_unit_that_has_signed_is_notified_if_its_entry_changes(founding: Founding) -> None:
    assert emails_after_replacing(founding, row(1, "贸易"), row(2), row(3)) == {
        ("u1", "entry_changed")
    }


def test_replacing_a_signatory_notifies_the_old_one_and_asks_the_new_one(
    founding: Founding,
) -> None:
    taken_over = row(1, signs_in="friend@tea.example")

    assert emails_after_replacing(founding, taken_over, row(2), row(3)) == {
        ("u1", "dropped"),
        ("friend", "asked"),
    }


@pytest.mark.parametrize("takes_over", [False, True])
def test_signature_is_voided_when_the_list_is_replaced_gradually(
    takes_over: bool,
) -> None:
    founding, reasons = founding_from_rows(*map(row, range(6))), []
    sign_founding(founding, "u0@tea.example")
    for kept in (5, 4, 3):
        friends = [row(n, signs_in="friend@tea.example") for n in range(kept, 6) if takes_over]
        earlier, founding = founding, founding_from_rows(*map(row, range(kept)), *friends)
        founding.replace_earlier(earlier)
        emails = emails_about_list(earlier.units, founding)
        reasons += [one.reason for one in emails if one.address == "u0@tea.example"]
    assert reasons == ["list_changed", "list_changed", "asked"]
    assert founding.unsigned == founding.units


def test_unit_whose_sector_was_removed_cannot_sign_until_it_is_listed_again() -> None:
    founding = founding_from_rows(row(1), row(2, "贸易"))
    rulebook = Rulebook(2, tuple(REFERENCE_RULEBOOK.entries.values()), SECTORS[:1])
    founding.change_text("e" * 64, rulebook, NOW)
    assert [one.address for one in emails_about_text(founding)] == ["u1@tea.example"]
    with pytest.raises(SectorGone):
        sign_founding(founding, "u2@tea.example")
    assert emails_after_replacing(founding, row(1), row(2)) == {("u2", "asked")}
