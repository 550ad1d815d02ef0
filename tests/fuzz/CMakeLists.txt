# One *_fuzz.cpp for each decoder of bytes from outside. With HOLDFAST_FUZZ (clang) each becomes a
# libFuzzer program; without, a program that replays its corpus, which ctest runs. A corpus that is
# missing or empty fails: replaying nothing proves nothing.
if(NOT HOLDFAST_FUZZ)
    add_library(fuzz_replay OBJECT replay.cpp)
    target_compile_options(fuzz_replay PRIVATE ${HOLDFAST_WARNINGS})
endif()
file(GLOB fuzzers CONFIGURE_DEPENDS *_fuzz.cpp)
foreach(source ${fuzzers})
    get_filename_component(name ${source} NAME_WE)
    string(REGEX REPLACE "_fuzz$" "" subject ${name})
    add_executable(${name} ${source})
    if(HOLDFAST_FUZZ)
        target_link_options(${name} PRIVATE -fsanitize=fuzzer)
    else()
        target_link_libraries(${name} PRIVATE fuzz_replay)
        add_test(NAME fuzz.${subject}
                 COMMAND ${name} ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${subject})
        set_tests_properties(fuzz.${subject} PROPERTIES TIMEOUT 120)
    endif()
    target_compile_options(${name} PRIVATE ${HOLDFAST_WARNINGS})
    holdfast_kind(${name} cold)
    holdfast_link_included(${name} ${source})
endforeach()
target_link_libraries(jsonrpc_fuzz PRIVATE GTest::gtest)  # for the fixtures of src/api
