"""The format of ``deletions.jsonl``, the list of personal data deletions to reapply after a restore.

Each line identifies a record by id only. The values to delete are looked up in the restored database, so the list
contains no personal data.
"""

from typing import Annotated, Literal

from pydantic import AwareDatetime, BaseModel, Field

from deploy.backups.list_files import ListFormat
from shared.kernel.personal import PlaceKind


class Deletion(BaseModel, frozen=True):
    """A deletion of personal data, stored as one line of the deletion list.

    ``is_promised`` means that the person was told the data will be deleted as soon as it need not be retained.

    ``entered_at`` is set for contact details and is the time at which their register version was recorded. After a
    restore, the register reuses lost version numbers for other changes, so the version alone could identify a different
    address. Lines written by the later build of 0.2.0 do not have this field.

    ``field`` is the one contact detail that was deleted. A line about contact details without it means all three.
    """

    kind: PlaceKind
    id: Annotated[str, Field(pattern=r"^[a-z]{3}_[0-9a-f]{32}$")]
    version: Annotated[int, Field(ge=0, lt=2**31)]
    is_promised: bool = False
    entered_at: AwareDatetime | None = None
    field: Literal["", "contact_person", "contact_email", "contact_phone"] = ""


DELETIONS = ListFormat("deletions", Deletion)
