ordeal_library(http_system
  HEADERS http_checker.h http_client.h http_command.h http_settings.h kept_connection.h service_client.h
  SOURCES http_checker.cc http_client.cc http_command.cc http_settings.cc kept_connection.cc service_client.cc
  DEPS ordeal::common ordeal::checker_base
  PRIVATE_DEPS ordeal::formats ordeal::guesses ordeal::os ordeal::simple_checkers CURL::libcurl Threads::Threads)
