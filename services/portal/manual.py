"""The chapters of Help."""

CHAPTERS = {
    "/help": "/association /founding",
    "/help/daily": "/inbox /agenda /petitions /receivers /mandates /webhook-endpoints /deliveries",
    "/help/officers": "/officers /pending-acts /codes",
    "/help/members": "/members /imports /claim-codes",
    "/help/applications": "/applications /deletion-requests /my-data /join /endings /bulletins",
    "/help/circulars": "/circulars /notices",
    "/help/cases": "/disputes /reports /complain /violation-cases /case-results /inspections /assessments /recusals /statistics",
    "/help/amendments": "/convention /proposals /proposal-drafts /interpretations /rulebook",
    "/help/year": "/days-off /figures",
    "/help/trouble": "/operator",
}
"""The chapters in their order, each with the pages whose “Help” opens it."""

_OPENED_BY = {page[1:]: path for path, pages in CHAPTERS.items() for page in pages.split()}


def chapter_for(path: str) -> str:
    """The path of the chapter about the page at ``path``."""
    page = path.strip("/").partition("/")[0]
    return _OPENED_BY.get("pending-acts" if page.endswith("-pending-acts") else page, "/help")
