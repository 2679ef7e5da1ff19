"""A valid request for each API operation, and the data that the requests need."""
