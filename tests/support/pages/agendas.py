"""Builds the agendas that the portal receives from the services."""

from services.portal.client.agenda import Agenda


def agenda_with_item(path, *, has_more=False, **changes):
    due = {
        "url": f"https://g.example/v1/{path}",
        "rule": "term",
        "article": "1",
        "due_on": "2027-03-01",
        "ends_at": "2027-03-01T16:00:00Z",
        "binds": [],
        "is_mine": True,
        **dict.fromkeys(("title_zh", "title_en", "then")),
    }
    return Agenda(items=[due | changes], has_more=has_more, until="2027-06-01T00:00:00Z")
