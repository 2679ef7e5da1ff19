"""What delivery attempts mean for their endpoints: completed checks, warnings to the member, and disabling."""

from collections.abc import Sequence
from dataclasses import replace

from services.notifications.delivery.store import deliveries, outages
from services.notifications.delivery.store.deliveries import AttemptResult, LockedQueue, RunReport
from services.notifications.endpoints import store as endpoints
from services.notifications.endpoints.domain.endpoint import MAILTO, DisabledReason, Endpoint
from services.notifications.endpoints.domain.outage import Outage, is_lost
from services.notifications.notices.domain.attempt import AttemptOutcome
from services.notifications.notices.domain.lifecycle import DeliveryStatus
from shared.contracts.notifications import DeliveriesGivenUp, EndpointCheckFailed, EndpointDisabled
from shared.db.transaction import Transaction


async def update_endpoints(tx: Transaction, reports: Sequence[RunReport]) -> list[RunReport]:
    """Apply the delivery attempts to their endpoints, which may disable them. Return the reports to record.

    Reports of runs that have lost their lease are left out. The queues stay locked until the transaction ends.
    """
    ids_to_lock = {report.run.endpoint_id for report in reports if _concerns_endpoint(report)}
    locked_endpoints = await endpoints.lock_endpoints(tx, ids_to_lock) if ids_to_lock else {}
    queues = await deliveries.lock_queues(tx, [report.run.endpoint_id for report in reports])

    valid_reports = []
    changed_outages = {}
    for report in reports:
        endpoint_id = report.run.endpoint_id
        queue = queues.get(endpoint_id)
        if queue is None or queue.epoch != report.run.epoch:
            continue

        previous_outage = replace(queue.outage)  # a copy, because ``_apply_report`` changes it
        valid_reports.append(
            await _apply_report(tx, report, queue, locked_endpoints.get(endpoint_id))
        )
        if queue.outage != previous_outage:
            changed_outages[endpoint_id] = queue.outage

    await outages.save_outages(tx, changed_outages)
    return valid_reports


async def publish_disabled(tx: Transaction, endpoint: Endpoint) -> None:
    """Publish the event that tells a member that its endpoint was disabled."""
    await tx.publish(
        EndpointDisabled(
            endpoint_id=endpoint.id,
            member_id=endpoint.member_id,
            reason="failing" if endpoint.disabled_reason is DisabledReason.FAILING else "gone",
            is_mail=endpoint.is_mail,
        )
    )


def _concerns_endpoint(report: RunReport) -> bool:
    """Check whether the report can change its endpoint, which must then be locked."""
    if report.run.url.startswith(MAILTO):
        return any(attempt.outcome is AttemptOutcome.GONE for attempt in report.attempts)
    return any(
        attempt.outcome.is_failure or attempt.delivery.message.is_check
        for attempt in report.attempts
    )


async def _apply_report(
    tx: Transaction, report: RunReport, queue: LockedQueue, endpoint: Endpoint | None
) -> RunReport:
    """Apply a report's attempts to the outage record and the endpoint, and return the report to record.

    ``endpoint`` is None if the report cannot change the endpoint.
    """
    attempts = []
    for attempt in report.attempts:
        queue.outage.record_attempt(
            attempt.outcome,
            at=attempt.started_at,
            failing_since=report.failing_since or report.run.failing_since,
            was_retrying=queue.is_retrying,
        )
        if endpoint is not None:
            attempts.append(await _apply_attempt(tx, endpoint, queue.outage, report, attempt))

    return report if endpoint is None else replace(report, attempts=attempts)


async def _apply_attempt(
    tx: Transaction, endpoint: Endpoint, outage: Outage, report: RunReport, attempt: AttemptResult
) -> AttemptResult:
    """Apply one attempt to its endpoint, and return the attempt to record.

    The attempt may disable the endpoint, complete its ownership check, or cause a warning that deliveries were given
    up. If the URL has changed since a final failure, the delivery is retried at the new URL instead.
    """
    message = attempt.delivery.message
    reason_to_disable = _reason_to_disable(endpoint, outage, report, attempt)
    is_given_up = is_lost(message, attempt.status) and not endpoint.is_mail

    has_new_url = endpoint.url != report.run.url
    if has_new_url and (reason_to_disable or is_given_up):
        return attempt.with_immediate_retry()

    if reason_to_disable:
        await _disable(tx, endpoint, reason_to_disable)
    elif message.is_check:
        await _settle_check(tx, endpoint, outage, attempt)

    # Warn once per outage. The notice about a disabled endpoint already says how to resend.
    if is_given_up and not endpoint.disabled_reason and outage.claim_warning(attempt.started_at):
        since = await outages.oldest_pending_message_at(tx, endpoint.id)
        await tx.publish(
            DeliveriesGivenUp(
                endpoint_id=endpoint.id,
                member_id=endpoint.member_id,
                since=since or message.created_at,
                can_resend=endpoint.is_entitled,
            )
        )
    return attempt


def _reason_to_disable(
    endpoint: Endpoint, outage: Outage, report: RunReport, attempt: AttemptResult
) -> DisabledReason | None:
    if attempt.outcome is AttemptOutcome.GONE:
        return DisabledReason.GONE

    # A failing address still exists; the cause is a full mailbox, a block list or our own server.
    if endpoint.is_mail or attempt.delivery.message.is_check:
        return None

    if report.failing_since and outage.is_too_long(report.failing_since, attempt.started_at):
        return DisabledReason.FAILING
    return None


async def _disable(tx: Transaction, endpoint: Endpoint, reason: DisabledReason) -> None:
    if endpoint.disabled_reason:
        return

    endpoint.disable(reason, endpoint.url, tx.now)
    if endpoint.disabled_reason:  # a retired endpoint stays retired
        await endpoints.save_endpoint(tx, endpoint)
        await publish_disabled(tx, endpoint)


async def _settle_check(
    tx: Transaction, endpoint: Endpoint, outage: Outage, attempt: AttemptResult
) -> None:
    """Complete an ownership check after its last attempt. A member that relied on the endpoint is told of a failure."""
    challenge = str(attempt.delivery.message.data.get("challenge"))

    if attempt.status is DeliveryStatus.DELIVERED:
        endpoint.verify(challenge, tx.now)
        await endpoints.save_endpoint(tx, endpoint)

    elif attempt.status is DeliveryStatus.FAILED and endpoint.fail_check(challenge, tx.now):
        await endpoints.save_endpoint(tx, endpoint)
        # ``claim_warning`` succeeds only once per outage.
        if endpoint.was_ever_active and outage.claim_warning(attempt.started_at):
            await tx.publish(
                EndpointCheckFailed(endpoint_id=endpoint.id, member_id=endpoint.member_id)
            )
