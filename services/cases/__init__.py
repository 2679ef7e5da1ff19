"""The cases service: disputes, violation reports, violation cases, inspections and complaints about the association.

The service owns these matters with their dockets, deadlines and documents, as well as the published case results, the
encrypted oversight reports and a local copy of the member register.
"""
