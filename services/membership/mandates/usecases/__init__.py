"""Use cases for representatives, one-time codes and expiring mandates."""
