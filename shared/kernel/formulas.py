"""Protection against spreadsheet formula injection, used to validate names and to escape exported cells."""

FORMULA_STARTS = frozenset("=+-@\t\r\n＝＋－＠")
"""The characters that make a spreadsheet program treat a cell as a formula if the cell starts with one of them."""
