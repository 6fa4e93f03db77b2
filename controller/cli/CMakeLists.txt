# The commands as a library, so that tests reach them; the program is main.cc.
ordeal_library(cli
  HEADERS check_command.h command_line.h confirmation.h experiment_run.h kubernetes.h learn_command.h maelstrom_command.h
          maelstrom_flags.h merge_command.h numbers.h output_file.h parallel_options.h progress_line.h results.h run_command.h
          run_printer.h search_command.h shard_printer.h sim_command.h sim_search.h sim_seed.h small_commands.h ssh_options.h
          player_command.h verdict_text.h brief_text.h terminal.h
          completion.h completion_values.h help.h help_tables.h
  SOURCES check_command.cc check_outputs.cc claims_command.cc command_line.cc confirmation.cc convert_command.cc doctor_command.cc
          experiment_command.cc experiment_run.cc init_command.cc kubernetes.cc learn_command.cc learn_student.cc
          list_command.cc maelstrom_command.cc maelstrom_flags.cc merge_command.cc numbers.cc output_file.cc parallel_options.cc
          plan_options.cc progress_line.cc results.cc run_command.cc run_printer.cc search_command.cc shard_printer.cc sim_command.cc sim_flags.cc
          sim_search.cc sim_seed.cc sim_shards.cc ssh_options.cc player_command.cc verdict_text.cc brief_text.cc terminal.cc
          completion.cc completion_values.cc help.cc help_tables.cc
  DEPS ordeal::campaign ordeal::learn ordeal::search ordeal::serve ordeal::shards CLI11::CLI11
  PRIVATE_DEPS ordeal::duties ordeal::faults ordeal::large_blocks ordeal::protocols ordeal::workloads)

ordeal_program(ordeal SOURCES main.cc DEPS ordeal::cli ordeal::os_version ordeal::systems)
