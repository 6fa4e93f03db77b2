ordeal_library(svg HEADERS svg.h DEPS ordeal::common)
