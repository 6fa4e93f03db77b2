# The commands as a library, so that tests reach them; the program is main.cc.
ordeal_library(cli
  HEADERS check_command.h check_outputs.h claims_command.h command_line.h confirmation.h convert_command.h doctor_command.h exit_code.h experiment_command.h
          experiment_files.h experiment_run.h init_command.h kubernetes.h learn_command.h learn_grade.h learn_student.h list_command.h numbers.h
          job_store.h output_file.h pod_options.h plan_options.h progress_line.h results.h
          run_command.h run_printer.h run_table.h shipped_files.h sim_command.h
          sim_flags.h verdict_text.h
          maelstrom_command.h maelstrom_flags.h metrics_export.h
          experiment_shards.h merge_command.h run_shards.h seed_line.h shard_record.h
          shard_set.h shards.h sim_search.h sim_seed.h sim_shards.h
          parallel.h parallel_commands.h parallel_options.h parallel_state.h shard_pod.h
  SOURCES check_command.cc check_outputs.cc claims_command.cc command_line.cc confirmation.cc
          convert_command.cc doctor_command.cc exit_code.cc
          experiment_command.cc experiment_files.cc experiment_run.cc kubernetes.cc learn_command.cc learn_grade.cc
          learn_student.cc list_command.cc numbers.cc output_file.cc plan_options.cc progress_line.cc results.cc
          job_store.cc pod_options.cc run_command.cc
          run_printer.cc run_table.cc shipped_files.cc sim_command.cc sim_flags.cc verdict_text.cc
          maelstrom_command.cc maelstrom_flags.cc metrics_export.cc init_command.cc
          experiment_shards.cc merge_command.cc run_shards.cc seed_line.cc shard_record.cc
          shard_set.cc shards.cc sim_search.cc sim_seed.cc sim_shards.cc
          parallel.cc parallel_commands.cc parallel_options.cc parallel_state.cc shard_pod.cc
  DEPS ordeal::campaign ordeal::experiment_pages ordeal::experiment_runner ordeal::learn ordeal::serve CLI11::CLI11
  PRIVATE_DEPS ordeal::duties ordeal::faults ordeal::large_blocks ordeal::protocols ordeal::workloads)

ordeal_program(ordeal SOURCES main.cc DEPS ordeal::cli ordeal::systems)
target_compile_definitions(ordeal PRIVATE "ORDEAL_VERSION=\"${PROJECT_VERSION}\"")
