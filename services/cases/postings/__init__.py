"""Papers that are sent by post, because nobody can open cases for the respondent."""
