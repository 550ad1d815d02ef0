# What the functional test of random programs runs beside another interpreter.
add_executable(holdfast_run_programs run_programs.cpp)
target_compile_options(holdfast_run_programs PRIVATE ${HOLDFAST_WARNINGS})
target_link_libraries(holdfast_run_programs PRIVATE holdfast_evm holdfast_ledger_state)
set_target_properties(holdfast_run_programs PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
