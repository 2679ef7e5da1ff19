"""What a careful engineer would write for each job, at its best setting. The peers share no code with the suite."""
