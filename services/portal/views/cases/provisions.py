"""The provisions that the forms of cases and results offer."""

from services.portal.web.citations import full_labels, provision_choices
from services.portal.web.i18n import _, localized
from services.portal.web.page import Page


async def citable_provisions(page: Page) -> dict[str, str]:
    """Return the convention's provisions as form choices, by id. An amended one names the version of its wording."""
    convention = await page.optional(page.site.texts.convention())
    if convention is None:
        return {}

    choices = provision_choices(convention)
    labels = full_labels(convention.provisions)
    for provision in convention.provisions:
        if provision.id in choices and provision.changed_in > 1:
            label = localized(labels[provision.id])
            label_with_version = _(
                "%(article)s (since version %(version)s)",
                article=label,
                version=provision.changed_in,
            )
            choices[provision.id] = choices[provision.id].replace(label, label_with_version, 1)
    return choices
