"""Custom notice templates, with which the operator overrides the built-in wording.

A custom template changes only the text of a notice, never its recipients.
"""
