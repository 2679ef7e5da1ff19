"""The shared database layer: connections, transactions, column types, event tables and migrations."""
