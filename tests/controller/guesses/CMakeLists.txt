ordeal_test(guesses_test SOURCES guesses_test.cc DEPS ordeal::guesses)
