"""Where the forms of release 0.2.0 and earlier are found: their address was that of a page with ``?do=``.

``do`` is the name of an action, ``new``, or a method and an API path.
"""

import re
from urllib.parse import quote

_RENAMED = (
    (r"proposals/new", "proposal-drafts/new"),
    (r"oversight/new|oversight-reports/new", "oversight"),
    (r"oversight-reports/follow-up", "oversight/follow-up"),
    (r"founding/signatures", "founding/signature"),
    (r"(circulars/[^/]+)/draft", r"\1/change"),
)


def form_path(page: str, do: str) -> str:
    """Return the path of the form that ``do`` selected on ``page``. Neither path includes the language."""
    method, space, target = do.partition(" ")
    if not space:
        path = f"{page}/{quote(do, safe='')}"
    else:
        path = _path_of_call(method, quote(target.strip("/")), page)

    for old, new in _RENAMED:
        if match := re.fullmatch(old, path):
            return match.expand(new)
    return path


def _path_of_call(method: str, target: str, page: str) -> str:
    """Return the path of the form that sends ``method`` to the API path ``target``."""
    if method == "DELETE":
        return f"{target}/removal"
    if method == "POST":
        return target if "/" in target else f"{target}/new"
    return f"{target}/change" if target == page else target
