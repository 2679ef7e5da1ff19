"""The grammar of reply slips, which the notifications service and the portal share. It does no I/O."""
