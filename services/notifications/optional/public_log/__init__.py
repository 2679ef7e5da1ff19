"""The public log: a transparency log of signed hashes that lets a third party verify that no record was altered.

It follows the C2SP specifications signed-note, tlog-checkpoint, tlog-tiles and tlog-proof.
"""
