"""Sample people, units and timestamps for the membership domain tests."""

from datetime import UTC, date, datetime, timedelta
from zoneinfo import ZoneInfo

from services.membership.applications.domain.application import Application, EntrustedMandate
from services.membership.register.domain.mandate import Appointment, MandateKind
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import Particulars
from services.membership.register.domain.period import AccessionBasis, Cancellation, RegisterMoment
from shared.kernel.actor import Scope, Subject
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from shared.kernel.time_limits import WaitingPeriod

SHANGHAI = ZoneInfo("Asia/Shanghai")
NOW = datetime(2026, 3, 10, 4, 0, tzinfo=UTC)
TODAY = date(2026, 3, 10)
HOUR, DAY = timedelta(hours=1), timedelta(days=1)
AT_ONCE = WaitingPeriod()

IDENTIFIER = "91110000600037341L"
ANOTHER_IDENTIFIER = "91110108QTY458N227"

ISSUER = "https://issuer.example"


def person(name: str) -> Subject:
    """The token subject of a person."""
    return Subject(ISSUER, name)


APPLICANT = person("applicant")
CHAIR = person("chair")
DEPUTY = person("deputy")
STRANGER = person("stranger")
REGISTRAR = person("registrar")
OTHER_REGISTRAR = person("other registrar")
DECIDERS = frozenset({REGISTRAR, person("case officer")})

EVERYTHING = frozenset({Scope.ALL})

PARTICULARS = Particulars.checked(
    legal_name_zh="北京示例网络有限公司",
    legal_name_en="Beijing Example Network Co., Ltd.",
    sectors=["access_service"],
    legal_representative="张三",
    contact_email="office@unit.example",
)


def moment(now: datetime = NOW, register_version: int = 1) -> RegisterMoment:
    """A moment in the time zone Asia/Shanghai."""
    return RegisterMoment(now, SHANGHAI, register_version)


def application(
    *,
    accepts_rules: bool = True,
    entrusted: tuple[EntrustedMandate, ...] = (),
    former: Member | None = None,
    now: datetime = NOW,
) -> Application:
    """A submitted application."""
    return Application.submit(
        "app_1",
        applicant=APPLICANT,
        identifier=IDENTIFIER,
        particulars=PARTICULARS,
        legal_representative_subject=CHAIR,
        accepts_rules=accepts_rules,
        entrusted=entrusted,
        former=former,
        rulebook=REFERENCE_RULEBOOK,
        now=now,
        zone=SHANGHAI,
    )


def approved_application(*, entrusted: tuple[EntrustedMandate, ...] = ()) -> Application:
    """Build an approved application that has not been signed yet."""
    approved = application(entrusted=entrusted)
    approved.approve(REGISTRAR, NOW, TODAY)
    return approved


def member(now: datetime = NOW) -> Member:
    """Build a member that has just joined, with ``CHAIR`` as its legal representative."""
    unit = Member("mem_1", IDENTIFIER)
    unit.accede("per_1", AccessionBasis.APPLICATION, moment(now), application_id="app_1")
    unit.claim("rep_chair", CHAIR, "张三", now)
    return unit


def another_member(now: datetime = NOW) -> Member:
    """A second member."""
    unit = Member("mem_2", ANOTHER_IDENTIFIER)
    unit.accede("per_x", AccessionBasis.APPLICATION, moment(now))
    return unit


def entrusting(
    subject: Subject = DEPUTY,
    *scopes: Scope,
    valid_from: datetime = NOW,
    valid_until: datetime | None = None,
    kind: MandateKind = MandateKind.ENTRUSTED,
) -> Appointment:
    """Build the appointment of a representative. The default scope is ``circulars``."""
    granted = frozenset(scopes or {Scope.CIRCULARS})
    return Appointment(kind, subject, "李四", granted, valid_from, valid_until)


def cancellation(case_id: str = "cas_1", effective_at: datetime = NOW) -> Cancellation:
    """Build a membership cancellation decided in a violation case."""
    return Cancellation(case_id, "cas_019f7d4067067b92b0c97126850cca89/12", effective_at, DECIDERS)
