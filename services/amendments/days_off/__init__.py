"""The holiday calendar: public holidays and working weekends, and the deadlines that they postpone."""
