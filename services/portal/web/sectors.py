"""The form field for an organization's sectors."""

from services.portal.client.lookups import Rulebook
from services.portal.web.fields import CheckboxesField
from services.portal.web.i18n import localized
from shared.kernel.rulebook import GENERAL_SECTOR


class SectorsField(CheckboxesField):
    """Check boxes for an organization's sectors.

    If the association has no sectors, the field is omitted and its value is the general sector.
    """

    def offer(self, rulebook: Rulebook) -> None:
        self.choices = {key: localized(name) for key, name in rulebook.sector_names.items()}
        self.is_omitted = not self.choices

    @property
    def value(self) -> list[str]:
        return [GENERAL_SECTOR.key] if self.is_omitted else super().value
