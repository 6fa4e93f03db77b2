prediction: few
story: D C B A
bug: C
symptom: A
