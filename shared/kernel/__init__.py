"""Pure Python utilities and value types that domain code may import. They use no I/O and no framework."""
