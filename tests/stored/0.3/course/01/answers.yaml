prediction: yes
b: invalid
c: valid
d: invalid
e: invalid
f: valid
order_c: p2 p1 p3
order_f: p2 p3 p1 p4
