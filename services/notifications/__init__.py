"""The notifications service: circulars and notices to members, and webhooks to members' systems.

The service owns circulars and their numbers, notices, each member's read and acknowledgment status, webhook endpoints
with their delivery log, and a roster (a local copy of the member register).
"""
