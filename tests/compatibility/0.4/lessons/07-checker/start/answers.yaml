# Is the history valid if the last read returns [1, 4]? yes or no
prediction:
