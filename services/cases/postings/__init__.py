"""How papers reach the respondent: it opens them online, or they are sent by post."""
