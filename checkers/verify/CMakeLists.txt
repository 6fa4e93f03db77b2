ordeal_library(verify HEADERS verify.h SOURCES steps.h verify.cc PRIVATE_DEPS Boost::json)
ordeal_program(ordeal-verify SOURCES main.cc DEPS ordeal::verify ordeal::os_version)
