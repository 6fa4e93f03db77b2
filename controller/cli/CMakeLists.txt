# The commands as a library, so that tests reach them; the program is main.cc.
ordeal_library(cli
  HEADERS campaign.h check_command.h check_outputs.h check_report.h convert_command.h doctor_command.h exit_code.h interrupt.h
          list_command.h live_finding.h numbers.h output_file.h plan_options.h progress_line.h recorder.h run_command.h run_table.h shipped_files.h sim_command.h sim_flags.h
          sim_hunt.h sim_report.h stored_run.h verdict_text.h kubernetes.h
  SOURCES campaign.cc check_command.cc check_outputs.cc check_report.cc convert_command.cc doctor_command.cc exit_code.cc interrupt.cc
          list_command.cc live_finding.cc numbers.cc output_file.cc plan_options.cc progress_line.cc recorder.cc run_command.cc run_table.cc shipped_files.cc sim_command.cc sim_flags.cc
          sim_hunt.cc sim_report.cc stored_run.cc verdict_text.cc kubernetes.cc
  DEPS ordeal::checker_base ordeal::formats ordeal::report ordeal::run CLI11::CLI11
  PRIVATE_DEPS ordeal::checker_driver ordeal::duties ordeal::env ordeal::faults ordeal::large_blocks ordeal::protocols ordeal::sim ordeal::systems ordeal::workloads)

ordeal_program(ordeal SOURCES main.cc DEPS ordeal::cli ordeal::systems)
target_compile_definitions(ordeal PRIVATE "ORDEAL_VERSION=\"${PROJECT_VERSION}\"")
