ordeal_test(learn_test SOURCES grade_formats_test.cc lesson_test.cc DEPS ordeal::learn ordeal::formats ordeal::test_support)

ordeal_library(lesson_trial HEADERS lesson_trial.h SOURCES lesson_trial.cc DEPS ordeal::learn ordeal::test_support GTest::gmock)
target_link_libraries(ordeal_lesson_trial PRIVATE ordeal::test_paths)
target_compile_options(ordeal_lesson_trial PRIVATE ${ORDEAL_LEAST_OPTIMISATION})

ordeal_test(lessons_test SOURCES command_test.cc lessons_test.cc DEPS ordeal::lesson_trial ordeal::formats LABEL slow TIMEOUT 600)
ordeal_test(lessons_class_test SOURCES class_test.cc DEPS ordeal::lesson_trial LABEL long TIMEOUT 1800)
add_dependencies(lessons_test ordeal)
add_dependencies(lessons_class_test ordeal)

# The lessons start Python hundreds of times, and a version manager's wrapper makes each start much slower.
set(system_python ENVIRONMENT_MODIFICATION PATH=path_list_prepend:/usr/bin)
set_tests_properties(lessons_test lessons_class_test PROPERTIES ${system_python})

foreach(name answers real_answers submissions)
  ordeal_add_test(NAME learn_${name}_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(learn_${name}_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> ${system_python} LABELS sim TIMEOUT 900)
endforeach()
set_tests_properties(learn_answers_test PROPERTIES LABELS slow)
set_tests_properties(learn_real_answers_test PROPERTIES LABELS long RUN_SERIAL TRUE)

if(TARGET ordeal-agent AND TARGET ordeal-supervisor)
  ordeal_test(lessons_run_test SOURCES real_lessons_test.cc DEPS ordeal::lesson_trial LABEL integration TIMEOUT 600)
  add_dependencies(lessons_run_test ordeal ordeal-agent ordeal-supervisor)
  set_tests_properties(lessons_run_test PROPERTIES ${system_python})
endif()

set(labs_test python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/labs_test.py)
ordeal_add_test(NAME labs_test COMMAND ${labs_test} Sample OwnLab Course)
ordeal_add_test(NAME labs_matrix_test COMMAND ${labs_test} Matrix)
set_tests_properties(labs_test labs_matrix_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> ${system_python})
set_tests_properties(labs_test PROPERTIES LABELS slow TIMEOUT 900)
set_tests_properties(labs_matrix_test PROPERTIES LABELS long TIMEOUT 7200 RUN_SERIAL TRUE)
