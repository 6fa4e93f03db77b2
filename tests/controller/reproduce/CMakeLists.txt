ordeal_test(reproduce_test SOURCES redactor_test.cc DEPS ordeal::reproduce)
if(TARGET ordeal AND TARGET ordeal-agent AND TARGET ordeal-supervisor)
  ordeal_add_test(NAME reproduce_headlines_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/headlines_test.py)
  ordeal_add_test(NAME reproduce_export_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/commands_test.py Short)
  ordeal_add_test(NAME reproduce_long_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/commands_test.py Long)
  set_tests_properties(reproduce_headlines_test reproduce_export_test reproduce_long_test PROPERTIES
                       ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 600)
  set_tests_properties(reproduce_long_test PROPERTIES LABELS long TIMEOUT 1200)
endif()
