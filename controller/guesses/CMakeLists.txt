ordeal_library(guesses HEADERS guesses.h SOURCES guesses.cc DEPS ordeal::common)
