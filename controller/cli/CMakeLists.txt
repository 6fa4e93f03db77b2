# The commands as a library, so that tests reach them; the program is main.cc.
ordeal_library(cli
  HEADERS check_command.h check_outputs.h ../experiments/runner/claim_folder.h command_line.h confirmation.h convert_command.h doctor_command.h ../campaign/exit_code.h experiment_command.h
          ../experiments/runner/experiment_files.h experiment_run.h init_command.h kubernetes.h learn_command.h learn_grade.h learn_student.h list_command.h numbers.h
          job_store.h output_file.h pod_options.h ../campaign/make_plan.h progress_line.h results.h
          run_command.h run_printer.h run_table.h ../campaign/shipped_files.h sim_command.h
          sim_flags.h verdict_text.h
          maelstrom_command.h maelstrom_flags.h ../serve/metrics_export.h
          ../shards/experiment_shards.h merge_command.h ../shards/run_shards.h ../shards/seed_line.h ../shards/shard_record.h
          ../shards/shard_set.h ../shards/shards.h sim_search.h sim_seed.h sim_shards.h
          ../shards/parallel.h ../shards/parallel_commands.h parallel_options.h ../shards/parallel_state.h ../shards/shard_pod.h
  SOURCES check_command.cc check_outputs.cc ../experiments/runner/claim_folder.cc command_line.cc confirmation.cc
          convert_command.cc doctor_command.cc ../campaign/exit_code.cc
          experiment_command.cc ../experiments/runner/experiment_files.cc experiment_run.cc kubernetes.cc learn_command.cc learn_grade.cc
          learn_student.cc list_command.cc numbers.cc output_file.cc ../campaign/make_plan.cc progress_line.cc results.cc
          job_store.cc pod_options.cc run_command.cc
          run_printer.cc run_table.cc ../campaign/shipped_files.cc sim_command.cc sim_flags.cc verdict_text.cc
          maelstrom_command.cc maelstrom_flags.cc ../serve/metrics_export.cc init_command.cc
          ../shards/experiment_shards.cc merge_command.cc ../shards/run_shards.cc ../shards/seed_line.cc ../shards/shard_record.cc
          ../shards/shard_set.cc ../shards/shards.cc sim_search.cc sim_seed.cc sim_shards.cc
          ../shards/parallel.cc ../shards/parallel_commands.cc parallel_options.cc ../shards/parallel_state.cc ../shards/shard_pod.cc
  DEPS ordeal::campaign ordeal::experiment_pages ordeal::experiment_runner ordeal::learn ordeal::serve CLI11::CLI11
  PRIVATE_DEPS ordeal::duties ordeal::faults ordeal::large_blocks ordeal::protocols ordeal::workloads)

ordeal_program(ordeal SOURCES main.cc DEPS ordeal::cli ordeal::systems)
target_compile_definitions(ordeal PRIVATE "ORDEAL_VERSION=\"${PROJECT_VERSION}\"")
