# holdfast_module(NAME [FOLDERS ...] DEPS ... [TEST_DEPS ...] [LIBRARIES ...] [EXCEPTIONS] [COLD])
#
# Makes the static library holdfast_NAME of every *.cpp in the calling folder, and the test program
# NAME_test of every *_test.cpp beside it. DEPS are the only modules whose headers it may include
# (scripts/check_layers.py holds it to that), TEST_DEPS those that its tests may include besides.
# Modules in subfolders can share this program: their tests are then in tests/SUBFOLDER.
# FOLDERS group the files of a large module by subject. They may include each other.
# LIBRARIES are from outside, private to the module.
# Only modules that do I/O say EXCEPTIONS: everywhere else an exception is a crash, by intent.
# A COLD module never limits the speed of a node, and is optimised less.
include(HoldfastUnits)

function(holdfast_module name)
    cmake_parse_arguments(ARG "EXCEPTIONS;COLD" "" "FOLDERS;DEPS;TEST_DEPS;LIBRARIES" ${ARGN})
    list(TRANSFORM ARG_FOLDERS APPEND "/*.cpp")
    file(GLOB sources CONFIGURE_DEPENDS *.cpp ${ARG_FOLDERS} tests/*/*_test.cpp)
    set(tests ${sources})
    list(FILTER tests INCLUDE REGEX "_test\\.cpp$")
    list(FILTER sources EXCLUDE REGEX "_test\\.cpp$")

    set(target holdfast_${name})
    set_property(DIRECTORY PROPERTY HOLDFAST_TARGET ${target})
    if(sources)
        add_library(${target} STATIC ${sources})
        set(scope PUBLIC)
        target_compile_options(${target} PRIVATE ${HOLDFAST_WARNINGS})
        holdfast_units(${target} "${sources}")
        if(NOT ARG_EXCEPTIONS)
            holdfast_kind(${target} core)
        elseif(ARG_COLD)
            holdfast_kind(${target} cold)
        else()
            holdfast_kind(${target} io)
        endif()
        target_link_libraries(${target} PRIVATE ${ARG_LIBRARIES})
    else()
        add_library(${target} INTERFACE)
        set(scope INTERFACE)
    endif()
    target_include_directories(${target} ${scope} ${PROJECT_SOURCE_DIR}/src)
    target_link_libraries(${target} ${scope} fmt::fmt)
    foreach(dep ${ARG_DEPS})
        target_link_libraries(${target} ${scope} holdfast_${dep})
    endforeach()

    if(HOLDFAST_TESTS AND tests)
        include(GoogleTest)
        add_executable(${name}_test ${tests})
        target_compile_options(${name}_test PRIVATE ${HOLDFAST_WARNINGS})
        holdfast_kind(${name}_test test)
        if(CMAKE_UNITY_BUILD)  # a file's own helpers are then global to the next
            target_compile_options(${name}_test PRIVATE -Wno-shadow)
        endif()
        # Tests run in the project's folder. Absolute paths would differ for each clone, and the
        # compiler cache with them.
        file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
        target_compile_definitions(${name}_test PRIVATE
            HOLDFAST_SOURCE_DIR="." HOLDFAST_TEST_DIR="${folder}")
        target_link_libraries(${name}_test PRIVATE ${target} ${ARG_LIBRARIES} GTest::gtest_main)
        foreach(dep ${ARG_TEST_DEPS})
            target_link_libraries(${name}_test PRIVATE holdfast_${dep})
        endforeach()
        if(name MATCHES "^sim_")  # as in holdfast-sim: long runs spend much time on allocation
            holdfast_allocator(${name}_test)
        endif()
        gtest_discover_tests(${name}_test TEST_PREFIX "${name}." DISCOVERY_TIMEOUT 60
                             WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
                             PROPERTIES TIMEOUT 900)  # also for sanitizers, and under qemu
    endif()
endfunction()

# Links a program with the modules whose headers its source includes.
function(holdfast_link_included program source)
    file(STRINGS ${source} includes REGEX "^#include \".*/")
    foreach(line ${includes})
        string(REGEX REPLACE "^#include \"(.*)/.*" "${PROJECT_SOURCE_DIR}/src/\\1" folder "${line}")
        while(NOT EXISTS ${folder}/CMakeLists.txt)
            cmake_path(GET folder PARENT_PATH folder)
        endwhile()
        get_directory_property(module DIRECTORY ${folder} HOLDFAST_TARGET)
        target_link_libraries(${program} PRIVATE ${module})
    endforeach()
endfunction()

function(holdfast_allocator name)
    # conda-forge's jemalloc leaves aligned_alloc to glibc, and crashes when it frees such memory.
    if(NOT HOLDFAST_SANITIZE AND NOT "$ENV{PKG_CONFIG_LIBDIR}" MATCHES "/build/conda/")
        # Many small, short-lived byte strings on many threads: a sixth less time than with glibc's.
        pkg_check_modules(HOLDFAST_JEMALLOC REQUIRED IMPORTED_TARGET jemalloc)
        target_link_libraries(${name} PRIVATE PkgConfig::HOLDFAST_JEMALLOC)
    endif()
endfunction()

# main() is not in a library: the tests have one of their own.
function(holdfast_program name main library)
    add_executable(${name} ${main})
    target_compile_options(${name} PRIVATE ${HOLDFAST_WARNINGS})
    target_link_libraries(${name} PRIVATE ${library})
    holdfast_kind(${name} cold)
    holdfast_allocator(${name})
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
endfunction()
