"""The layout of all e-mails: notices, sign-in codes and a small server's alerts."""
