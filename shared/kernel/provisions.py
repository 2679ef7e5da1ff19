"""Id formats for the provisions (chapters, articles, items and annexes) of the convention.

Examples are ``ch_1``, ``art_9`` and ``anx_3``. ``art_9-1`` is an inserted article, ``art_9-1_2`` is one of its items,
and ``art_9-1_2_1`` is a sub-item.
"""

_NUMBER = r"[1-9]\d{0,2}(?:-[1-9]\d?)?"
NUMBER_PATTERN = f"^{_NUMBER}$"
PROVISION_ID_PATTERN = f"^(ch|art|anx)(?:_{_NUMBER})+$"
MAX_PROVISION_ID_LENGTH = 20
UNNUMBERED_START = 901
"""The first number used in the ids of unnumbered provisions whose siblings are numbered."""


def is_within(provision_id: str, ancestor_id: str) -> bool:
    """Check whether a provision is ``ancestor_id`` itself, or one of its items or sections.

    An inserted article such as ``art_9-1`` is not part of ``art_9``.
    """
    return provision_id == ancestor_id or provision_id.startswith(f"{ancestor_id}_")
