"""Reading lists of organizations from spreadsheets and pasted text: the member list and the list of founders.

``files`` has the parsers of workbooks. The other modules are plain Python, which the domains of services may import.
"""
