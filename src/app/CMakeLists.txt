holdfast_module(app DEPS app_client app_commands TEST_DEPS base env chain journal ledger_state
                ledger storage app_folder app_backup app_begin)

# main() is not in a library: the tests have one of their own.
add_executable(holdfast main/main.cpp)
target_compile_options(holdfast PRIVATE ${HOLDFAST_WARNINGS})
target_link_libraries(holdfast PRIVATE holdfast_app)
if(NOT HOLDFAST_SANITIZE)
    # Many small, short-lived byte strings on many threads: a sixth less time than with glibc's.
    pkg_check_modules(HOLDFAST_JEMALLOC REQUIRED IMPORTED_TARGET jemalloc)
    target_link_libraries(holdfast PRIVATE PkgConfig::HOLDFAST_JEMALLOC)
endif()
set_target_properties(holdfast PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
