"""List responses: pages with cursors, and the same lists as spreadsheets."""
