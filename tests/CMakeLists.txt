# Tests that belong to no single folder of src: the checks of the house's own rules, fuzzing, and
# measurements. Unit tests stand beside the code that they test.
foreach(script check_text check_layers check_names check_printing)
    add_test(NAME scripts.${script}
             COMMAND ${Python3_EXECUTABLE} ${CMAKE_SOURCE_DIR}/scripts/${script}.py)
    add_test(NAME scripts.${script}_can_fail
             COMMAND ${Python3_EXECUTABLE} ${CMAKE_SOURCE_DIR}/scripts/${script}.py --self-test)
endforeach()
add_test(NAME scripts.runner
         COMMAND ${Python3_EXECUTABLE} ${CMAKE_SOURCE_DIR}/scripts/runner_test.py)
# The planted bugs still apply, with complete headers. Planting them is tests/mutants/run.
add_test(NAME mutants.check
         COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/mutants/check.py)
add_test(NAME mutants.check_can_fail
         COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/mutants/check.py --self-test)
add_test(NAME mutants.runner
         COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/mutants/runner_test.py)
add_test(NAME mutants.draw
         COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/mutants/draw_test.py)
if(HOLDFAST_HARDENED)
    add_test(NAME app.program_is_hardened COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/package/is_hardened
             $<TARGET_FILE:holdfast>)
endif()

add_subdirectory(clock)
add_subdirectory(device)
add_subdirectory(evm)
add_subdirectory(fuzz)
add_subdirectory(power)
# What functional tests start, load or install.
add_custom_target(for_functional_tests)
add_dependencies(for_functional_tests holdfast holdfast-sim holdfast_malicious holdfast_proof
                 holdfast_wrong_clock holdfast_test_device holdfast_run_programs
                 holdfast_journal_writer)
