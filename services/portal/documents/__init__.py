"""The papers that the office hands out.

Each kind has a builder for its body, a ``model.Document``, which is given only the record as of the paper's issue. A
separate function makes its ``model.Annotations`` from what has happened since. So a paper changes only through a
correction of the record itself, such as an erasure, and that gets a note too.

``templates/documents/paper.html`` shows a ``model.Paper`` on screen and in print, and ``word.py`` writes it as a Word file.
"""
