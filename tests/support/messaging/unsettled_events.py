"""The query that counts a service's unpublished and unhandled events."""

COUNT_UNSETTLED_EVENTS = """
SELECT (SELECT count(*) FROM outgoing_events WHERE published_at IS NULL)
     + (SELECT count(*) FROM incoming_events WHERE status <> 'done')
"""
