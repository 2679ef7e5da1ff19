"""Word-by-word comparisons of two texts of the convention. ``templates/convention_text/redline.html`` shows them."""

from services.portal.client.models import Model, Text


class RedlineSegment(Model):
    """A stretch of text in which ``old`` became ``new``."""

    kind: str
    old: str
    new: str


class ProvisionRedline(Model):
    id: str
    kind: str
    label: Text
    difference: str
    zh: list[RedlineSegment]
    en: list[RedlineSegment]
    is_translation_older: bool

    @property
    def parent_id(self) -> str:
        """The id of the provision that contains an item or section, such as ``art_9`` for ``art_9_2``."""
        return self.id.rpartition("_")[0]


class Redline(Model):
    """The provisions that differ."""

    provisions: list[ProvisionRedline]
