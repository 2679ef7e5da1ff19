"""The documents that the office hands out.

Each kind has a function that describes it as a ``model.Document``. ``templates/documents/paper.html`` shows that
description on screen and in print, and ``word.py`` writes it as a Word file.
"""
