prediction: few
story: D B C A
bug: A
symptom: A
