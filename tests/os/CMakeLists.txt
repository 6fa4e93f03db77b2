ordeal_test(os_test SOURCES json_test.cc percent_test.cc read_file_test.cc spawn_test.cc
            DEPS ordeal::os ordeal::os_json ordeal::test_support Threads::Threads)

# A program of its own, since it takes the place of fsync.
ordeal_test(os_files_test SOURCES files_test.cc DEPS ordeal::os ordeal::store)

ordeal_test(os_loop_disk_test SOURCES loop_disk_test.cc DEPS ordeal::os ordeal::test_support LABEL integration)
