# A project of its own: it finds the installed checkers, in C++ and in C.
cmake_minimum_required(VERSION 4.4)
project(checkers_library_example LANGUAGES C CXX)

find_package(ordeal-checkers 0.1 CONFIG REQUIRED)

add_executable(check_files check_files.cc)
target_link_libraries(check_files PRIVATE ordeal::checkers)

add_executable(check_events check_events.c)
target_link_libraries(check_events PRIVATE ordeal::checkers_c)
