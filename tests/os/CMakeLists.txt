ordeal_test(os_test SOURCES percent_test.cc DEPS ordeal::os)

# A program of its own, since it takes the place of fsync.
ordeal_test(os_files_test SOURCES files_test.cc DEPS ordeal::os)
