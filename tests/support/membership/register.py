"""Generate member register changes for tests, with consecutive versions and a valid hash chain."""

from collections.abc import Sequence
from datetime import date, datetime, timedelta
from typing import Any

from shared.contracts.base import Envelope, RegisterChange, envelope
from shared.contracts.membership import (
    AccessionBasis,
    Ending,
    MandateKind,
    MemberAcceded,
    MemberEnded,
    MemberParticularsChanged,
    RepresentativeAppointed,
    RepresentativeRemoved,
)
from shared.kernel.actor import Scope, Subject
from shared.kernel.chain import EMPTY_HEAD
from shared.kernel.ids import new_id
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from shared.kernel.time_limits import civil_day
from tests.support.postgres import ZONE

SECTORS = tuple(sector.key for sector in REFERENCE_RULEBOOK.sectors)


class FakeRegister:
    """An in-memory member register that generates change events with consecutive versions.

    ``now`` is the time at which the next change is recorded.
    """

    def __init__(self, now: datetime) -> None:
        self.now = now
        self.changes: list[RegisterChange] = []
        self._period: dict[str, str] = {}
        self._sequence: dict[str, int] = {}

    @property
    def today(self) -> date:
        """The day of ``now`` in the association's time zone."""
        return civil_day(self.now, ZONE)

    @property
    def version(self) -> int:
        """The register version after the latest change."""
        return len(self.changes)

    @property
    def head(self) -> str:
        """The head of the hash chain after the latest change."""
        return self.changes[-1].register_head if self.changes else EMPTY_HEAD

    def accede(self, member_id: str | None = None, *sectors: str) -> str:
        """Admit a new member, or readmit the former member ``member_id``, and return the member id."""
        unit = member_id or new_id("mem")
        self._period[unit] = new_id("per")
        return self._open(unit, AccessionBasis.APPLICATION, sectors)

    def reinstate(self, member_id: str, *sectors: str, period_id: str | None = None) -> str:
        """Reopen a former member's period, by default its last, as if it had never ended."""
        self._period[member_id] = period_id or self._period[member_id]
        return self._open(member_id, AccessionBasis.REINSTATED, sectors)

    def correct(self, member_id: str, opened_on: date) -> None:
        """Correct the start date of a member's last membership period, which came from a member import."""
        self._open(member_id, AccessionBasis.IMPORT, (), opened_on)

    def end(
        self,
        member_id: str,
        ending: Ending = Ending.WITHDRAWN,
        *,
        since: date | None = None,
        into: str | None = None,
        case: str | None = None,
        **more: Any,
    ) -> None:
        """Terminate a membership today, or retroactively from ``since``. ``into`` is the successor's member id."""
        self._record(
            MemberEnded,
            member_id,
            period_id=self._period[member_id],
            ending=ending,
            effective_on=since or self.today,
            ground_case_id=case,
            successor_member_id=into,
            **more,
        )

    def change_particulars(self, member_id: str, *sectors: str, name: str = "新名") -> None:
        """Change a member's name and sectors."""
        self._record(
            MemberParticularsChanged,
            member_id,
            valid_from=self.today,
            **_particulars(member_id, sectors, name),
        )

    def appoint(
        self,
        member_id: str,
        subject: Subject,
        *scopes: Scope,
        until: datetime | None = None,
        kind: MandateKind = MandateKind.ENTRUSTED,
    ) -> str:
        """Authorize ``subject`` to represent a member, in all scopes if none are given, and return the mandate's id."""
        mandate_id = new_id("rep")
        self._record(
            RepresentativeAppointed,
            member_id,
            representative_id=mandate_id,
            period_id=self._period[member_id],
            kind=kind,
            subject_issuer=subject.issuer,
            subject_sub=subject.sub,
            scopes=list(scopes or (Scope.ALL,)),
            valid_from=self.now - timedelta(days=1),
            valid_until=until,
        )
        return mandate_id

    def remove(self, member_id: str, mandate_id: str) -> None:
        """Revoke a representative's authorization (mandate)."""
        self._record(
            RepresentativeRemoved,
            member_id,
            representative_id=mandate_id,
            period_id=self._period[member_id],
            removed_at=self.now,
        )

    def to_envelopes(self, changes: Sequence[RegisterChange]) -> list[Envelope]:
        """Wrap ``changes`` in event envelopes, with consecutive sequence numbers per member."""
        envelopes = []
        for change in changes:
            sequence = self._sequence[change.member_id] = (
                self._sequence.get(change.member_id, 0) + 1
            )
            envelopes.append(
                envelope(change, id=new_id("evt"), sequence=sequence, time=change.recorded_at)
            )
        return envelopes

    def _open(
        self, unit: str, basis: AccessionBasis, sectors: Sequence[str], on: date | None = None
    ) -> str:
        self._record(
            MemberAcceded,
            unit,
            period_id=self._period[unit],
            basis=basis,
            application_id=None,
            effective_on=on or self.today,
            **_particulars(unit, sectors, "示例"),
        )
        return unit

    def _record[C: RegisterChange](self, change_type: type[C], member_id: str, **fields: Any) -> C:
        change = change_type(
            member_id=member_id,
            register_version=self.version + 1,
            register_head=EMPTY_HEAD,
            salt=f"{self.version + 1:032x}",
            recorded_at=self.now,
            **fields,
        )
        linked = change.model_copy(update={"register_head": change.head_after(self.head)})
        self.changes.append(linked)
        return linked


def tampered(change: RegisterChange) -> RegisterChange:
    """Return a copy of ``change`` that does not match its hash."""
    return change.model_copy(update={"salt": "f" * 32})


def _particulars(member_id: str, sectors: Sequence[str], name: str) -> dict[str, Any]:
    return {
        "legal_name_zh": f"{name}{member_id[-4:]}公司",
        "legal_name_en": f"Unit {member_id[-4:]} Ltd. ({name})",
        "identifier": "91110108QTY458N227",
        "sectors": list(sectors or SECTORS[:1]),
    }
