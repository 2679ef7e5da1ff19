"""Routes under ``/v1/violation-cases``: investigation, decision, publication and reconsideration (Art. 22, 23).

The respondent can see a case once the allegations have been served, but never sees who reported it.
"""
