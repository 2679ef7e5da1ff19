"""The languages of the pages."""

LANGUAGES = {"zh": "zh-CN", "en": "en"}
"""The first segment of a page's path, and its language tag."""
