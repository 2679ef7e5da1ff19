"""Use cases for importing the text of the convention, and for reading it from a file."""
