"""Settings of the garbage collector, whose defaults suit programs with far fewer long-lived objects."""

import gc

GC_THRESHOLD = 20_000
"""The number of new objects that starts a garbage collection. With the default, a batch of events starts dozens."""


def freeze_gc() -> None:
    """Exempt all existing objects from garbage collection.

    Call this once the applications are built, since they live as long as the process. Otherwise each full collection
    would stall all requests for up to 0.25 s. Young objects are also collected less often.
    """
    gc.collect()
    gc.freeze()
    gc.set_threshold(GC_THRESHOLD)
