"""The technical terms that texts for users must avoid."""

import re

JARGON = re.compile(
    r"\b(organs?|claim codes?|scopes|addend(um|a)|errat(um|a)|petitions?|issuer|bearer token"
    r"|(?<!instrument of )accession|promulgat(e|es|ed|ion)|recus(al|als|ed)|dockets?|moot|take it on)\b"
    r"|执行机构|认领|签发方",
    re.IGNORECASE,
)
"""Terms of the API and the convention. Code may use them, but pages, notices and error messages may not."""
