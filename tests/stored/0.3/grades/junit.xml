<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="course" tests="7" failures="1" errors="0">
    <testcase classname="course" name="1.2 Histories: Judge B to F"></testcase>
    <testcase classname="course" name="1.3 Histories: Order C"></testcase>
    <testcase classname="course" name="1.4 Histories: Order F"></testcase>
    <testcase classname="course" name="1.5 Histories: Write a history that is sequential but not linearizable"></testcase>
    <testcase classname="course" name="2.2 Unknown outcomes: Label the five errors"><failure message="With your labels, correct.jsonl is invalid under the model `register`. It must be valid.&#10;The checker says: p1 read -&gt; 2 (invoked at operation 4, ok at operation 5) cannot be right: it returned 2, but only a failed operation ever wrote 2&#10;Hint: A client that stops waiting does not stop the server. What if only the answer was slow?&#10;"/></testcase>
    <testcase classname="course" name="4.2 Proving nothing: Make the run count"></testcase>
    <testcase classname="course" name="4.3 Proving nothing: Expose R22"></testcase>
    <system-out>Ada Lovelace: 11 of 15 points. </system-out>
  </testsuite>
</testsuites>
