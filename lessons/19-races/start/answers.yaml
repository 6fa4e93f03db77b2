# Does the transaction in sign_up prevent two users with one login? yes or no
prediction:
# Which call of top_up doubles the payment if its reply is lost? INSERT, UPDATE or COMMIT
call:
