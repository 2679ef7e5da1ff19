"""The present list of initiating units, with which the form for a new list begins."""

import csv
import io
from collections.abc import Mapping, Sequence
from typing import Any

from services.portal.filling import fields_of
from services.portal.words import Words
from shared.kernel.addresses import is_mail_address

COLUMNS = (
    *("legal_name_zh", "identifier", "sectors", "legal_representative", "contact_email"),
    *("representative_email", "legal_name_en"),
)


def present_list(found: Mapping[str, Any], words: Words) -> dict[str, Any]:
    """The fields of each unit, and all of them as ``table``. That is None if it would lose somebody who can sign."""
    units = [unit["particulars"] for unit in (found.get("item") or {}).get("units", ())]
    units = [unit for unit in units if unit]  # only the secretary gets them
    fits = all(
        is_mail_address(unit["legal_representative_subject"]["sub"])
        and not unit["entrusted_subject"]
        for unit in units
    )
    sectors = (found.get("rulebook") or {}).get("sectors", ())
    names = {one["key"]: one[f"name_{words.language}"] for one in sectors}
    return {**fields_of({"units": units}), "table": _table(units, names, words) if fits else None}


def _table(units: Sequence[Mapping[str, Any]], sectors: Mapping[str, str], words: Words) -> str:
    """What only repeats another cell stays empty, so that one correction is enough."""
    text = io.StringIO()
    rows = csv.writer(text, delimiter="\t", lineterminator="\n")
    rows.writerow(map(words.plain, COLUMNS))
    for unit in units:
        account, english = unit["legal_representative_subject"]["sub"], unit["legal_name_en"]
        cells = {
            **unit,
            "sectors": "; ".join(sectors.get(key, key) for key in unit["sectors"]),
            "representative_email": "" if account == unit["contact_email"] else account,
            "legal_name_en": "" if english == unit["legal_name_zh"] else english,
        }
        rows.writerow(cells[name] for name in COLUMNS)
    return text.getvalue() if units else ""
