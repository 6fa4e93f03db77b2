# Part of every seed. Give your copy a name of its own, and last year's answers no longer fit.
name: ordeal
