"""The shared database layer: column types, transactions, event tables, member register copy and migrations."""
