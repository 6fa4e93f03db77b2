prediction: no
