"""How the API reference describes who may call a route."""

from shared.http.access.rules import Access
from shared.kernel.actor import Scope

REPRESENTATIVE = "a representative with scope cases"


def test_read_only_systems_are_listed_for_reading_a_route_that_admits_them() -> None:
    access = Access(scope=Scope.CASES, systems=True)

    assert access.described("GET") == f"{REPRESENTATIVE}, or a system with reads_all"


def test_read_only_systems_are_not_listed_for_a_route_that_does_not_admit_them() -> None:
    access = Access(scope=Scope.CASES)

    assert access.described("GET") == REPRESENTATIVE


def test_read_only_systems_are_not_listed_for_writing() -> None:
    access = Access(scope=Scope.CASES, systems=True)

    assert access.described("POST") == REPRESENTATIVE
