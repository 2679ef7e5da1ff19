"""Exports of the convention in formats other than JSON: Markdown, Akoma Ntoso, and plain text with import markup.

``GET /v1/convention`` selects the format from the ``Accept`` header.
"""
