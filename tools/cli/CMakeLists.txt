# The commands as a library, so that tests reach them; the program is main.cc.
ordeal_library(cli
  HEADERS brief_text.h check_command.h command_line.h commands.h completion.h confirmation.h experiment_command.h help.h
          kubernetes.h learn_command.h list_command.h merge_command.h numbers.h parallel_options.h progress_line.h results.h rounds_text.h
          run_printer.h shard_printer.h sim_command.h sim_program.h sim_search.h sim_seed.h ssh_options.h terminal.h
          compare_command.h next_step.h round_lines.h text_table.h
  SOURCES brief_text.cc check_command.cc claims_command.cc command_line.cc completion.cc completion_values.cc confirmation.cc
          convert_command.cc experiment_command.cc help.cc help_tables.cc kubernetes.cc learn_command.cc learn_student.cc
          list_command.cc maelstrom_command.cc merge_command.cc numbers.cc parallel_options.cc plan_options.cc progress_line.cc
          replay_command.cc reproduce_commands.cc results.cc rounds_text.cc run_command.cc run_printer.cc search_command.cc search_results.cc serve_command.cc shard_printer.cc sim_command.cc sim_flags.cc sim_search.cc
          sim_program.cc sim_seed.cc sim_shards.cc small_commands.cc ssh_options.cc terminal.cc
          compare_command.cc next_step.cc round_lines.cc text_table.cc tour_command.cc
  DEPS ordeal::campaign ordeal::compare ordeal::experiment_batch ordeal::learn ordeal::reproduce ordeal::results ordeal::search ordeal::serve ordeal::shards CLI11::CLI11
  PRIVATE_DEPS ordeal::duties ordeal::faults ordeal::large_blocks ordeal::protocols ordeal::workloads)

ordeal_program(ordeal SOURCES main.cc DEPS ordeal::cli ordeal::command_client ordeal::os_version ordeal::systems)
