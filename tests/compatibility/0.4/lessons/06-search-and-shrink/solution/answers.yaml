prediction: few
story: D B C A
bug: C
symptom: A
