# Compiler, warnings, sanitizers: everything that holds for the whole house.
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and a scanned source joins no unity group
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
    message(FATAL_ERROR "Holdfast needs GCC 16, and ${CMAKE_CXX_COMPILER} is version "
                        "${CMAKE_CXX_COMPILER_VERSION}. scripts/setup installs GCC 16.")
endif()

option(HOLDFAST_TESTS "build the tests" ${PROJECT_IS_TOP_LEVEL})
option(HOLDFAST_WERROR "warnings are errors" ${PROJECT_IS_TOP_LEVEL})
option(HOLDFAST_BENCH "build the load program of bench/run" OFF)
option(HOLDFAST_FUZZ "build the libFuzzer targets (clang)" OFF)
set(HOLDFAST_SANITIZE "" CACHE STRING "sanitizers, as -fsanitize= takes them")

if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE Release)
endif()

if(PROJECT_IS_TOP_LEVEL)
    set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
    find_program(CCACHE ccache)
    if(CCACHE)
        # What was compiled in one clone counts in another: paths in the project are relative.
        # ccache cannot tell which compiler a script named c++ starts, and would then share no
        # precompiled header between clones.
        string(REPLACE GNU gcc kind ${CMAKE_CXX_COMPILER_ID})
        string(TOLOWER ${kind} kind)
        set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR}
            CCACHE_NOHASHDIR=true CCACHE_SLOPPINESS=pch_defines,time_macros
            CCACHE_COMPILERTYPE=${kind} ${CCACHE})
    endif()
    find_program(MOLD mold)
    if(MOLD AND NOT HOLDFAST_SANITIZE AND NOT CMAKE_CROSSCOMPILING AND
       CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_CXX_COMPILER MATCHES "-conda-")
        # The mold of Debian 13 cannot read a linker script that GCC 16 adds to each program.
        include(CheckLinkerFlag)
        check_linker_flag(CXX -fuse-ld=mold HOLDFAST_MOLD_LINKS)
        if(HOLDFAST_MOLD_LINKS)
            add_link_options(-fuse-ld=mold)
        endif()
    endif()
else()
    set(CMAKE_UNITY_BUILD ON)
    set(CMAKE_UNITY_BUILD_BATCH_SIZE 8)
endif()

set(HOLDFAST_WARNINGS
    -Wall -Wextra -Wpedantic -Wconversion -Wsign-conversion -Wshadow -Wold-style-cast
    -Wno-missing-field-initializers -Woverloaded-virtual -Wnon-virtual-dtor
    -Wmissing-declarations -Wextra-semi -Wswitch-enum)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    list(APPEND HOLDFAST_WARNINGS -Wduplicated-cond -Wlogical-op)
    if(CMAKE_UNITY_BUILD)  # every source is then an included file, and gcc takes it for a header
        list(APPEND HOLDFAST_WARNINGS -Wno-subobject-linkage)
    endif()
else()
    list(APPEND HOLDFAST_WARNINGS -Wthread-safety)
    if(CMAKE_UNITY_BUILD)  # a file's own names are then global to the next
        list(APPEND HOLDFAST_WARNINGS -Wno-shadow)
    endif()
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_BUILD_TYPE STREQUAL "Release")
    # What gcc concludes from inlining its own library is wrong too often; clang-tidy looks too.
    list(APPEND HOLDFAST_WARNINGS -Wno-array-bounds -Wno-maybe-uninitialized -Wno-restrict
        -Wno-stringop-overflow -Wno-stringop-overread)
    # gcc collects its garbage only above 512 MB: the same code, in a tenth less time.
    add_compile_options(--param=ggc-min-heapsize=524288)
endif()
# A newer compiler has new warnings, and a newer library deprecates calls. Neither shall keep
# anybody from building.
if(HOLDFAST_WERROR AND NOT (CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND
                            CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 17))
    list(APPEND HOLDFAST_WARNINGS -Werror -Wno-error=deprecated-declarations)
endif()
if(NOT PROJECT_IS_TOP_LEVEL)
    set(HOLDFAST_WARNINGS -w)  # another project's compiler and flags have others, and nobody there
endif()                        # can mend them

if(HOLDFAST_FUZZ)
    # Every module tells the fuzzer which branches an input reached: else fuzzing is guessing.
    add_compile_options(-fsanitize=fuzzer-no-link)
    add_link_options(-fsanitize=fuzzer-no-link)
endif()
if(HOLDFAST_SANITIZE)
    add_compile_options(-fsanitize=${HOLDFAST_SANITIZE} -fno-sanitize-recover=all
                        -fno-omit-frame-pointer)
    add_link_options(-fsanitize=${HOLDFAST_SANITIZE})
endif()
# An index out of bounds ends the process, for users too: a node that is down is repaired by its
# peers, one that goes on with what it read beyond the end is not.
add_compile_definitions(_GLIBCXX_ASSERTIONS)
# An overflow of a buffer ends the process too, and the table of library calls is read-only.
if(PROJECT_IS_TOP_LEVEL AND CMAKE_BUILD_TYPE STREQUAL "Release" AND NOT HOLDFAST_SANITIZE)
    set(HOLDFAST_HARDENED ON)
    add_compile_options(-fstack-protector-strong -fstack-clash-protection -U_FORTIFY_SOURCE
                        -D_FORTIFY_SOURCE=3)
    add_link_options(LINKER:-z,relro,-z,now)
endif()
set(HOLDFAST_COLD_OPTIONS "")
if(CMAKE_BUILD_TYPE STREQUAL "Debug")
    add_compile_options(-Og -g1)
elseif(CMAKE_BUILD_TYPE STREQUAL "Release")
    set(HOLDFAST_COLD_OPTIONS -O1)  # for commands and tests: compiled a quarter faster
endif()

add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)

find_package(Threads REQUIRED)
if(HOLDFAST_PORTABLE_PARTS)
    include(HoldfastPortable)
endif()
find_package(fmt REQUIRED)
find_package(PkgConfig REQUIRED)

# Whoever only checks proofs, in a project of his own, need not have what a node takes.
set(HOLDFAST_PROGRAM ON)
if(NOT PROJECT_IS_TOP_LEVEL)
    find_package(RocksDB QUIET)
    pkg_check_modules(HOLDFAST_OTHERS QUIET cjose gmp jemalloc libisal libutf8proc)
    find_path(HOLDFAST_CLI11 CLI/CLI.hpp)
    find_path(HOLDFAST_TOMLPLUSPLUS toml++/toml.h)
    if(NOT (RocksDB_FOUND AND HOLDFAST_OTHERS_FOUND AND HOLDFAST_CLI11 AND HOLDFAST_TOMLPLUSPLUS))
        set(HOLDFAST_PROGRAM OFF)
        message(STATUS "holdfast: only the libraries; the program needs RocksDB, GMP, "
                       "jemalloc, ISA-L, utf8proc, cjose, CLI11 and toml++")
    endif()
endif()
