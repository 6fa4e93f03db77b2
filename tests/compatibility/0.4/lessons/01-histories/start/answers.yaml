# Write each answer after its colon and a space.

# Will Ordeal accept history A? yes or no
prediction:

# Is each history linearizable? valid or invalid
b:
c:
d:
e:
f:

# Processes in the order in which their operations took effect, such as: p1 p2 p3
order_c:
order_f:
