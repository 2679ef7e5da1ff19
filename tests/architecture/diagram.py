"""Draws a procedure's lifecycle table as SVG, for the API guide. ``make docs`` runs it."""

from collections.abc import Iterator
from contextlib import suppress

from services.cases.docket.domain.lifecycle import Procedure
from shared.kernel.lifecycle import NotAllowedNow

WIDTH, GAP, LINE = 340, 110, 21


def lifecycle_diagram(procedure: Procedure) -> Iterator[str]:
    """Yield a box for each status with the actions that callers can take in it, and an arrow for each transition."""
    active = [status for status in procedure.states if not procedure.is_final(status)]
    final = [status for status in procedure.states if procedure.is_final(status)]
    actions = {s: procedure.allowed(s) for s in active}
    height = 50 + LINE * max(map(len, actions.values()))
    left = {s: 1 + place * (WIDTH + GAP) for row in (active, final) for place, s in enumerate(row)}
    size = f'width="{max(left.values()) + WIDTH + 1}" height="{height + GAP + 42}"'
    yield f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" font-size="14">'
    yield '<marker id="tip" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="9" markerHeight="9" orient="auto"><path d="M0 0 8 4 0 8z"/></marker>'
    yield '<rect width="100%" height="100%" fill="#fff"/>'
    for status, x in left.items():
        y, tall = (1, height) if status in active else (height + GAP, 40)
        yield f'<rect x="{x}" y="{y}" width="{WIDTH}" height="{tall}" rx="6" fill="#f5f5f5" stroke="#555"/>'
        yield f'<text x="{x + 14}" y="{y + 25}" font-weight="bold">{status}</text>'
        for line, action in enumerate(actions.get(status, ())):
            who = ", ".join(sorted(procedure.rules[action].by))
            yield f'<text x="{x + 14}" y="{52 + line * LINE}" font-family="monospace">{action}</text>'
            yield f'<text x="{x + 190}" y="{52 + line * LINE}" fill="#555">{who}</text>'
    for status in active:
        for action, to in _transitions(procedure, status):
            if to in active:
                x1, y1, x2, y2 = left[status] + WIDTH, height // 2, left[to], height // 2
                label = x1 + 18, y1 - 8
            else:
                side = (left[to] > left[status]) - (left[to] < left[status])
                x1, x2 = left[status] + WIDTH // 2 + 110 * side, left[to] + WIDTH // 2 - 110 * side
                y1, y2 = height + 1, height + GAP
                label = {0: (x1 + 8, y1 + 60), 1: (x1 - 28, y1 + 38), -1: (x1 - 38, y1 + 38)}[side]
            yield f'<path d="M{x1} {y1} {x2} {y2}" stroke="#333" marker-end="url(#tip)"/>'
            yield f'<text x="{label[0]}" y="{label[1]}" font-style="italic">{action}</text>'
    yield "</svg>"


def _transitions(procedure: Procedure, status: str) -> Iterator[tuple[str, str]]:
    """Yield each action that changes ``status``, including the service's own, with the new status."""
    for action in procedure.rules:
        with suppress(NotAllowedNow):
            if (to := procedure.after(status, action)) != status:
                yield action, to
