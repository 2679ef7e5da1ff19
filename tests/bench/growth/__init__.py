"""Opens every page and list as each role, with the usual data and with ten times as much."""
