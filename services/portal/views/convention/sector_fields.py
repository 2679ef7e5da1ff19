"""The form fields for the association's sectors, for the import of the text and for later changes."""

from collections.abc import Sequence
from dataclasses import asdict
from typing import Any

from services.portal.client.amendments.convention import SectorInput
from services.portal.client.lookups import Rulebook
from services.portal.web.fields import HiddenField, Option, RadioField, TextField
from services.portal.web.forms import FieldGroup, RowsField
from services.portal.web.i18n import _, _l
from shared.kernel.names import comparison_key
from shared.kernel.rulebook import GENERAL_SECTOR, REFERENCE_RULEBOOK

BLANK_SECTORS = 3


class SectorRow(FieldGroup):
    key = HiddenField()
    name_zh = TextField(_l("Chinese name"))
    name_en = TextField(_l("English name"), required=False)


class SectorFields(FieldGroup):
    division = RadioField(
        _l("Are the members divided into sectors?"),
        _l("Sectors let you send a circular to part of the members. You can change them later."),
        choices={
            "none": Option(_l("No sectors")),
            "own": Option(_l("Our own sectors"), _l("Each member belongs to one or more.")),
            "reference": Option(_l("The sectors of the Internet industry")),
        },
    )
    sectors = RowsField(
        SectorRow, _l("Sectors"), max_rows=50, add_label=_l("Add a sector"), required=False
    )

    def validate(self, *args: Any, **kwargs: Any) -> bool:
        """Validate the fields, and require at least one sector and no duplicate names.

        The rows count only if the association has chosen its own sectors.
        """
        self.sectors.is_omitted = self.division.value != "own"
        is_valid = super().validate(*args, **kwargs)
        if not (self.sectors.is_omitted or self.sectors.rows):
            self.sectors.add_error(_("Enter at least one sector, or choose “No sectors”."))

        used_names = set[str]()
        for row in self.sectors.rows:
            names = {
                comparison_key(field.value) for field in (row.name_zh, row.name_en) if field.value
            }
            if names & used_names:
                row.name_zh.add_error(_("Another sector has this name."))
            used_names |= names

        self.sectors.is_omitted = False
        return is_valid and not any(field.errors for field in self.walk())

    @property
    def chosen_sectors(self) -> list[SectorInput]:
        if self.division.value != "own":
            fixed = (
                [GENERAL_SECTOR] if self.division.value == "none" else REFERENCE_RULEBOOK.sectors
            )
            return [SectorInput(**asdict(sector)) for sector in fixed]

        return [
            SectorInput(
                key=row.key.value or None,
                name_zh=row.name_zh.value,
                name_en=row.name_en.value or row.name_zh.value,
            )
            for row in self.sectors.rows
        ]


def initial_sectors(rulebook: Rulebook, *, is_chosen: bool) -> dict[str, Any]:
    """Return the present sectors as the data of ``SectorFields``.

    The Internet industry's sectors are also the default, so they are preselected only if ``is_chosen`` says to treat
    them as the association's own choice. They can then be edited.
    """
    present = [sector.model_dump() for sector in rulebook.sectors]
    blank: Sequence[Any] = [{}] * BLANK_SECTORS
    if not rulebook.sector_names:
        return {"division": "none", "sectors": blank}

    if is_chosen or present != [asdict(sector) for sector in REFERENCE_RULEBOOK.sectors]:
        # An English name that only repeats the Chinese one would survive a renaming.
        rows = [
            {**sector, "name_en": ""} if sector["name_en"] == sector["name_zh"] else sector
            for sector in present
        ]
        return {"division": "own", "sectors": rows}
    return {"sectors": blank}
