# Which fault gets the correct server accused? pause, kill or neither
prediction:
