# One possible result. The shrinker finds another for each seed.
{{search.shrunk}}