prediction: "no"
call: COMMIT
