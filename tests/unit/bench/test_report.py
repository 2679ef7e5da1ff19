"""The benchmark's report: ratios, limits, and lost or duplicated data."""

import json

import pytest

from tests.bench.goal import Count, Figure, Ratio, Report, interleaved, once_each, p99
from tests.bench.report import discrepancies, document, figure, heading, plain_figures, table


def a_rate(ours: list[float], peers: list[float], owed: float = 15) -> Ratio:
    return Ratio(what="relay", unit="/s", ours=ours, peer="textbook", peers=peers, at_least=owed)


def a_duration(ours: list[float], peers: list[float], owed: float = 2) -> Ratio:
    return Ratio(what="issue", unit="ms", ours=ours, peer="few", peers=peers, at_most=owed)


def test_a_ratio_compares_medians() -> None:
    assert a_rate([1500, 90_000, 1600], [100, 100, 1]).value == 16


@pytest.mark.parametrize(("ours", "is_held"), [(1500, True), (1499, False)])
def test_a_rate_must_reach_its_floor(ours: float, is_held: bool) -> None:
    assert a_rate([ours], [100]).is_within_limit is is_held


@pytest.mark.parametrize(("ours", "is_held"), [(4, True), (4.01, False)])
def test_a_duration_must_not_exceed_its_ceiling(ours: float, is_held: bool) -> None:
    assert a_duration([ours], [2]).is_within_limit is is_held


def test_p99_is_the_99th_percentile() -> None:
    assert p99([*range(101)]) == 99
    assert p99([7]) == 7  # a short import leaves time for only one request


async def test_measurements_of_variants_are_interleaved() -> None:
    turns: list[str] = []

    async def ours() -> float:
        turns.append("ours")
        return float(len(turns))

    async def peer() -> float:
        turns.append("peer")
        return float(len(turns))

    assert await interleaved(ours, peer) == [[1, 3, 5], [2, 4, 6]]
    assert turns == ["ours", "peer"] * 3


def test_the_table_shows_both_medians_the_ratio_and_the_limit() -> None:
    shown = table([a_rate([3346], [156]), a_duration([4.2], [2])]).splitlines()
    assert shown[1].split() == [
        *("relay", "3,346", "/s", "156", "/s", "(textbook)", "21.4x", "floor", "15x", "held")
    ]
    assert shown[2].split() == [
        *("issue", "4.2", "ms", "2", "ms", "(few)", "2.1x", "ceiling", "2x", "CROSSED")
    ]


def test_measurements_without_a_baseline_are_shown_as_medians() -> None:
    shown = plain_figures([Figure("recount", "s", [9, 10, 80]), Figure("import", "ms", [142])])
    assert shown.splitlines() == ["recount    10 s", "import   142 ms"]


@pytest.mark.parametrize(
    ("value", "shown"), [(12_345.6, "12,346"), (99.94, "99.9"), (0.12345, "0.123")]
)
def test_numbers_have_three_significant_digits(value: float, shown: str) -> None:
    assert figure(value) == shown


def test_the_heading_describes_the_machine_and_the_versions() -> None:
    machine = {
        "model": "EPYC",
        "cores": 2,
        "load": [0.5, 0.25, 1.0],
        "versions": {"python": "3.11.7", "asyncpg": "0.32"},
    }
    assert heading(machine).splitlines() == [
        "EPYC, 2 cores, load before the start 0.5 0.25 1.0",
        "python 3.11.7, asyncpg 0.32",
    ]


def test_lost_and_duplicated_data_are_reported() -> None:
    counts = [Count("kept", 10, 10), Count("lost", 1000, 999), Count("doubled", 10, 11)]
    assert discrepancies(counts) == [
        "lost: 999 instead of 1,000",
        "doubled: 11 instead of 10",
    ]


@pytest.mark.parametrize(
    ("found", "agrees"), [("ba", True), ("a", False), ("abb", False), ("aa", False), ("ac", False)]
)
def test_each_recipient_must_be_reached_exactly_once(found: str, agrees: bool) -> None:
    counts = once_each("e-mails", expected=["a", "b"], found=list(found))
    assert all(count.agrees for count in counts) is agrees


def test_the_json_document_contains_all_results_with_their_raw_values() -> None:
    ratio = a_rate([1, 2, 3], [1, 1, 1])
    plain = Figure("recount", "s", [9, 10, 8])
    reports = {"growth": Report("a table", {"rows": [1]})}

    written = json.loads(
        json.dumps(document({"cores": 2}, [ratio], [Count("kept", 10, 10)], [plain], reports))
    )

    assert written == {
        "machine": {"cores": 2},
        "ratios": [
            {
                "what": "relay",
                "unit": "/s",
                "ours": [1, 2, 3],
                "peer": "textbook",
                "peers": [1, 1, 1],
                "ratio": 2,
                "owed": {"at_least": 15, "at_most": None},
                "held": False,
            }
        ],
        "counts": [{"what": "kept", "expected": 10, "found": 10}],
        "figures": [{"what": "recount", "unit": "s", "values": [9, 10, 8]}],
        "reports": {"growth": {"rows": [1]}},
    }
