# Will script.yaml, as it is, find R19? yes or no
prediction:
