"""Steps and sample data that the end-to-end scenarios share."""
