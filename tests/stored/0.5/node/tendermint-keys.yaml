# The keys of node/tendermint. The seed is the letter k, 32 times.
signing-key: a2tra2tra2tra2tra2tra2tra2tra2tra2tra2tra2s=
public-key: [n1=gyClGXfYw4yopJJ8Zw31gh5El2GUXhXp77JqFQnSMOo=]
