"""Routes that several services offer: agenda, audit log, approvals, personal data, statistics, operations."""
