# Your seeds depend on this name. Do not change it.
name: "Ada Lovelace"
ordeal: "0.1.0"
