# Will plan.yaml, as it is, find R22? yes or no
prediction:
