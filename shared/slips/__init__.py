"""The grammar of reply slips, and the names of the files in replies. No I/O."""
