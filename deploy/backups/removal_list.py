"""The format of ``removals.jsonl``, the list of blocked content and ended access that a restore must not undo.

It is apart from the deletion list, because 0.7.0 refuses unknown lines in any file whose name begins like that list's.
``gongyue-server back`` looks for this module to see whether a release repeats removals.
"""

from deploy.backups.list_files import ListFormat
from shared.stores.removals import Removal

REMOVALS = ListFormat("removals", Removal)
