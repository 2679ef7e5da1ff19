"""The test convention, its founding and its Word files."""
