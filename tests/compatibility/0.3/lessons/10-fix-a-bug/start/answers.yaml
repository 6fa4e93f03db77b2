# Will the run without faults be valid? yes or no
prediction:
