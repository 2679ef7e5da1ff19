"""The amendments service, which manages the text of the convention and the ballots in which members amend it."""
