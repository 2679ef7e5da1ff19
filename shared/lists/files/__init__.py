"""Parsers of uploaded list files. ``formats.open_sheets`` selects one by the content of the file."""
