add_subdirectory(http)

file(GLOB client_paths CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/systems/clients/*.py)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${client_paths})
set(client_files "")
foreach(path ${client_paths})
  file(READ ${path} text)
  cmake_path(GET path FILENAME name)
  string(APPEND client_files "{\"${name}\", R\"client(${text})client\"},\n")
endforeach()
configure_file(external/included_client_files.cc.in included_client_files.cc @ONLY)
# By itself, so that a change to a client does not compile the library again.
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/included_client_files.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

ordeal_library(systems
  HEADERS catalog.h holder_process.h holders.h secrets.h system_under_test.h
          application/compose_file.h application/compose_keys.h application/kubernetes_objects.h application/read_application.h
          application/entries.h application/json_changes.h application/kubernetes_changes.h application/outlines.h
          builtin/builtin_system.h builtin/ordeal_system.h
          external/client_programs.h external/description.h external/external_system.h external/foreign.h external/guest_keys.h external/included_clients.h external/prepare.h
          external/commands.h external/known_answers.h external/program_contact.h external/shell_variables.h external/system_folder.h external/system_plan.h external/system_secrets.h
          external/batch_program.h external/command_faults.h external/fault_sites.h external/heal_guard.h external/own_parts.h external/program_checker.h external/program_workload.h
          external/interactive_workload.h external/line_program.h external/log_checker.h external/program_model.h external/member_commands.h external/node_stops.h external/node_task.h external/system_programs.h
          commands/command_setup.h commands/command_settings.h commands/component_command.h commands/preparation.h application/system_components.h maelstrom/maelstrom_system.h
  SOURCES catalog.cc holder_process.cc holders.cc secrets.cc
          builtin/builtin_system.cc builtin/ordeal_system.cc
          external/description.cc external/fault_keys.cc external/guest_keys.cc external/known_keys.cc external/node_keys.cc external/search_keys.cc
          external/workload_keys.cc external/words.cc
          external/client_programs.cc external/external_system.cc external/foreign.cc external/prepare.cc
          external/commands.cc external/known_answers.cc external/program_contact.cc external/shell_variables.cc external/system_folder.cc external/system_plan.cc external/system_secrets.cc
          external/batch_program.cc external/command_faults.cc external/fault_sites.cc external/heal_guard.cc external/own_parts.cc external/program_checker.cc external/program_workload.cc
          external/interactive_workload.cc external/line_program.cc external/log_checker.cc external/program_model.cc external/node_task.cc external/role_keys.cc external/system_programs.cc
          commands/component_command.cc commands/preparation.cc
          commands/command_keys.cc commands/command_setup.cc application/application_keys.cc application/system_components.cc maelstrom/maelstrom_system.cc
          application/compose_file.cc application/kubernetes_objects.cc application/kubernetes_rules.cc
          application/compose_keys.cc application/read_application.cc
          application/compose_outline.cc application/entries.cc application/kubernetes_changes.cc application/kubernetes_outline.cc
          external/client_keys.cc external/member_commands.cc external/member_keys.cc external/included_clients.cc ${CMAKE_CURRENT_BINARY_DIR}/included_client_files.cc
  DEPS ordeal::common ordeal::env_pipes ordeal::http_system ordeal::run
  PRIVATE_DEPS ordeal::checker_driver ordeal::clients ordeal::consistency ordeal::duties ordeal::formats ordeal::os_ed25519 ordeal::os_sha256
               ordeal::os_json ordeal::workloads ordeal::yaml Boost::json)

ordeal_library(command_client
  HEADERS commands/command_assertions.h commands/command_client.h commands/command_shell.h commands/container_shell.h commands/databases.h
          commands/found_marks.h commands/race_commands.h commands/reader.h commands/row_changes.h commands/row_values.h commands/sql.h commands/sql_reader.h commands/tables.h
          commands/place_names.h commands/stated_places.h commands/survey.h
  SOURCES commands/command_assertions.cc commands/command_client.cc commands/command_shell.cc commands/container_shell.cc commands/databases.cc
          commands/found_marks.cc commands/race_commands.cc commands/row_changes.cc commands/row_values.cc commands/sql.cc commands/sql_reader.cc commands/tables.cc
          commands/place_names.cc commands/stated_places.cc commands/survey.cc
          commands/mongo_reader.cc commands/mysql_reader.cc commands/postgres_reader.cc commands/redis_reader.cc commands/sqlite_reader.cc
          commands/volume_reader.cc
  DEPS ordeal::systems
  PRIVATE_DEPS ordeal::formats ordeal::guesses ordeal::supervisor_assertion Boost::json)
