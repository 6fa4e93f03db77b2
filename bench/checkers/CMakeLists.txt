ordeal_program(bench-checkers
  SOURCES main.cc child.cc compare.cc comparisons.cc register_alone.cc register_load.cc transaction_load.cc
  DEPS ordeal::common ordeal::checker_driver ordeal::large_blocks ordeal::linearizability CLI11::CLI11)
# Two of its sources define constants of the same name.
set_target_properties(bench-checkers PROPERTIES UNITY_BUILD OFF)
ordeal_program(bench-check-files SOURCES check_files.cc DEPS ordeal::common ordeal::checker_driver ordeal::large_blocks)
add_dependencies(bench-checkers bench-check-files)
