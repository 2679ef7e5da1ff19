"""Routes for ``/v1/days-off``: the holidays and working weekends that determine when deadlines are postponed."""

from dataclasses import asdict
from datetime import date
from typing import Annotated, Literal

from fastapi import APIRouter, Depends, Query, Request
from pydantic import Field

from services.amendments.context import CurrentContext
from services.amendments.convention.api import SECRETARY
from services.amendments.days_off.domain import calendar
from services.amendments.days_off.domain.parser import DayTexts, WarningCode
from services.amendments.days_off.errors import (
    DayIsOver,
    DaySaidTwice,
    DaysAmbiguous,
    DaysUnreadable,
    DayTooFar,
)
from services.amendments.days_off.usecases import (
    keep_holidays_off,
    needs_decision_on_holidays,
    record_days_off,
)
from shared.http.access.rules import PUBLIC_ACCESS
from shared.http.declarations import declares
from shared.http.responses.views import View, request_example
from shared.http.route import ServiceRoute
from shared.http.state import state_of
from shared.http.strict import COPIED_LINES, Body, Prose
from shared.http.writes.approvals import PENDING_APPROVAL
from shared.kernel.time_limits import CalendarOverrides, is_day_off
from shared.stores.rulebook.rulebooks import newest_days, rulebook_in_force

FIRST_YEAR = 2001
LAST_YEAR = 2099
Days = Annotated[Prose, COPIED_LINES]

router = APIRouter(
    prefix="/v1/days-off", tags=["Interpret the convention"], route_class=ServiceRoute
)


class EnterDays(Body):
    """Changes to the holiday calendar. Dates and ranges are given as text, such as `2027-10-01 to 2027-10-07`,
    `10月1日至7日` or `10.1-10.7`, or as the State Council's holiday notice, whole or in part.
    """

    model_config = request_example(
        {"year": 2027, "days_off": "10月1日至7日", "working_days": "10月9日"}
    )

    year: Annotated[
        int,
        Field(
            ge=FIRST_YEAR,
            le=LAST_YEAR,
            description="The year to assume for dates that are written without a year.",
        ),
    ]
    days_off: Annotated[
        Days | None,
        Field(
            description="Non-working days. Dates that the text marks as working days, for example with 上班 or 补班, are recorded as such."
        ),
    ] = None
    working_days: Days | None = None
    days_taken_back: Annotated[
        Days | None,
        Field(
            description="Previously recorded dates to remove, so that the official calendar applies to them again."
        ),
    ] = None

    def texts(self) -> DayTexts:
        return DayTexts(
            year=self.year,
            days_off=self.days_off or "",
            working_days=self.working_days or "",
            days_taken_back=self.days_taken_back or "",
        )


class DayChangeOut(View):
    """A date that a request records, changes or removes."""

    day: date
    was_off: Annotated[bool, Field(description="Whether it was a non-working day before.")]
    is_off: bool
    is_removed: Annotated[
        bool, Field(description="Whether the official calendar applies to it again.")
    ]


class DaysWarningOut(View):
    """A doubt about a line that was accepted."""

    code: Annotated[
        WarningCode,
        Field(
            description="`text_skipped`: `text` was ignored. `weekday_differs`: the date `text` does not fall on the weekday"
            " that the line states. `weekend_off`: the date `text` has no status and falls on a weekend, so it may be"
            " meant as a working day. `extension_filled`: an extended holiday was continued from the date `text`."
            " `extension_unknown`: no holiday ends shortly before the date `text`, so only that date was read."
        ),
    ]
    pointer: Annotated[str, Field(description="The field of the request, such as `/days_off`.")]
    line: int
    text: str


class RunOfDaysOut(View):
    """A range of consecutive dates that are either all non-working days or all working days."""

    first_day: date
    last_day: date
    is_off: bool


class DaysOffOut(View):
    """The holiday calendar of a year."""

    object: Literal["days_off"] = "days_off"
    url: str
    year: int
    today: date
    is_observed: Annotated[
        bool,
        Field(
            description="Whether the house rule `holidays.CN` is enabled. If not, deadlines are not postponed for non-working days."
        ),
    ]
    is_known: Annotated[
        bool,
        Field(
            description="Whether the year's holiday schedule is known. If false, only weekends and statutory holidays are included."
        ),
    ]
    missing_year: Annotated[
        int | None,
        Field(description="The year whose holidays the secretary still has to record, if any."),
    ]
    days: Annotated[list[RunOfDaysOut], Field(description="Holidays and working weekends.")]
    entered: Annotated[
        list[RunOfDaysOut],
        Field(
            description="The holidays and working days that the association's office has recorded."
        ),
    ]
    changes: Annotated[
        list[DayChangeOut],
        Field(description="What the request changes, in any year. Empty for a GET."),
    ]
    warnings: Annotated[
        list[DaysWarningOut], Field(description="Doubts about the request. Empty for a GET.")
    ]
    needs_decision: Annotated[
        bool,
        Field(
            description="Whether the secretary has yet to turn on `holidays.CN`, or to keep it off with `POST /v1/days-off/opt-out`."
        ),
    ]


def _ranges_out(ranges: list[tuple[date, date, bool]]) -> list[RunOfDaysOut]:
    return [
        RunOfDaysOut(first_day=first, last_day=last, is_off=is_off)
        for first, last, is_off in sorted(ranges)
    ]


@router.get("", dependencies=[Depends(PUBLIC_ACCESS)], summary="Get the holiday calendar of a year")
async def read_days_off(
    ctx: CurrentContext, year: Annotated[int | None, Query(ge=FIRST_YEAR, le=LAST_YEAR)] = None
) -> DaysOffOut:
    """Returns China's official holiday calendar, combined with the dates that the association's office has recorded.
    `year` defaults to the current year, or to the next year in December.
    """
    today = await ctx.db.read_today()
    _, entered = await newest_days(ctx.db)
    if not year:
        year = today.year + 1 if today.month == calendar.DECEMBER else today.year
    return await _calendar_out(ctx, year, today, entered)


async def _calendar_out(
    ctx: CurrentContext, year: int, today: date, entered: CalendarOverrides
) -> DaysOffOut:
    """Return the holiday calendar of ``year``, including the days ``entered`` by staff, without changes or warnings."""
    observes_holidays = bool((await rulebook_in_force(ctx.db)).countries)
    entered_ranges = [
        (first, last, is_off)
        for days, is_off in ((entered.off, True), (entered.working, False))
        for first, last in calendar.date_ranges(days)
        if first.year <= year <= last.year
    ]

    return DaysOffOut(
        url=f"{ctx.url}/v1/days-off?year={year}",
        year=year,
        today=today,
        is_observed=observes_holidays,
        is_known=calendar.is_year_known(year, entered),
        missing_year=calendar.missing_year(today, entered) if observes_holidays else None,
        days=_ranges_out(list(calendar.holidays_and_working_weekends(year, entered))),
        entered=_ranges_out(entered_ranges),
        changes=[],
        warnings=[],
        needs_decision=not observes_holidays and await needs_decision_on_holidays(ctx.db),
    )


@router.post(
    "",
    dependencies=[Depends(SECRETARY)],
    responses=PENDING_APPROVAL,
    summary="Record or remove holidays and working days",
)
@declares(DayIsOver, DaysAmbiguous, DaySaidTwice, DayTooFar, DaysUnreadable, approval=True)
async def enter_days_off(
    body: EnterDays,
    ctx: CurrentContext,
    request: Request,
    dry_run: Annotated[
        bool, Query(description="Return the resulting calendar without saving anything.")
    ] = False,
) -> DaysOffOut:
    """Adds holidays and working days to the calendar, or removes recorded dates. Another secretary or a registrar must
    approve the request (house rule `organ.four_eyes`). Past dates cannot be changed.

    A line is rejected if it has a word that could change its meaning, such as 取消 or 半天. Other unknown words are taken
    as names of holidays. Send the request with `dry_run` first, and check `changes` and `warnings`.

    In all services, a pending deadline that now falls on a non-working day moves to the next working day. Deadlines
    never move to an earlier date.
    """
    state_of(request).is_preview = dry_run
    change = await record_days_off(ctx.tx, body.texts(), dry_run=dry_run)
    before = change.before
    after = change.after

    calendar_out = await _calendar_out(ctx, body.year, ctx.tx.today, after)
    changes = [
        DayChangeOut(
            day=day,
            was_off=is_day_off(day, calendar.COUNTRY, before),
            is_off=is_day_off(day, calendar.COUNTRY, after),
            is_removed=day not in after.off and day not in after.working,
        )
        for day in sorted(calendar.changed_days(before, after))
    ]
    warnings = [DaysWarningOut(**asdict(warning)) for warning in change.warnings]
    return calendar_out.model_copy(update={"changes": changes, "warnings": warnings})


@router.post(
    "/opt-out",
    dependencies=[Depends(SECRETARY)],
    summary="Confirm that holidays move no deadline",
)
async def opt_out_of_holidays(ctx: CurrentContext) -> DaysOffOut:
    """Confirms that the house rule `holidays.CN` stays off, which ends the secretary's task (`needs_decision`). No rule
    changes, and an interpretation can still turn it on. If the rule is on, this does nothing.
    """
    await keep_holidays_off(ctx.tx)
    return await read_days_off(ctx)
