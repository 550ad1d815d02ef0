find_package(OpenSSL REQUIRED)
pkg_check_modules(HOLDFAST_SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(HOLDFAST_SECP256K1 REQUIRED IMPORTED_TARGET libsecp256k1)
holdfast_module(crypto DEPS base
                LIBRARIES OpenSSL::Crypto PkgConfig::HOLDFAST_SODIUM
                          PkgConfig::HOLDFAST_SECP256K1)

# One source, compiled four times: each alone, or a unity build would apply its flags to others.
# Always optimised, since otherwise a list of signatures takes seconds.
set(by_doubles lanes_fma.cpp lanes_wide_fma.cpp)
set_source_files_properties(lanes_plain.cpp lanes_ifma.cpp ${by_doubles} PROPERTIES
    SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS "-O3;-Wno-psabi")
if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|AMD64|amd64)$")
    set_property(SOURCE lanes_ifma.cpp APPEND PROPERTY COMPILE_OPTIONS
                 -mavx512f -mavx512dq -mavx512vl -mavx512ifma)
    set_property(SOURCE ${by_doubles} APPEND PROPERTY COMPILE_OPTIONS
                 -mavx2 -mfma -fno-fast-math -frounding-math)
    set_property(SOURCE lanes_fma.cpp APPEND PROPERTY COMPILE_OPTIONS -DHOLDFAST_LANES_FMA=4)
    set_property(SOURCE lanes_wide_fma.cpp APPEND PROPERTY COMPILE_OPTIONS
                 -mavx512f -mavx512dq -mavx512vl -DHOLDFAST_LANES_FMA=8)
    # gcc's own order of the products needs the stack more often: a tenth slower.
    set_property(SOURCE ${by_doubles} APPEND PROPERTY COMPILE_OPTIONS
                 $<$<CXX_COMPILER_ID:GNU>:-fno-tree-ter>)
    # It also builds each constant again from an integer register: loading it is a tenth faster.
    if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_BUILD_TYPE STREQUAL "Release")
        set_property(SOURCE ${by_doubles} APPEND PROPERTY COMPILE_OPTIONS
                     -mtune-ctrl=^inter_unit_moves_to_vec)
        # AVX2 has only 16 registers. With these options, gcc needs the stack less: 3 % faster.
        set_property(SOURCE lanes_fma.cpp APPEND PROPERTY COMPILE_OPTIONS
                     --param=tree-reassoc-width=2 -frename-registers)
    endif()
endif()
if(HOLDFAST_TESTS AND NOT HOLDFAST_SANITIZE)
    # Each file exports one name. The linker could use its copy of an inline function everywhere,
    # which stops the program on a processor without the instructions. LLVM's nm prints a space
    # after the file's name, and GNU's does not.
    foreach(file lanes_ifma lanes_wide_fma lanes_fma)
        add_test(NAME crypto.${file}_shares_nothing
                 COMMAND sh -c "${CMAKE_NM} -A --defined-only '$<TARGET_FILE:holdfast_crypto>' |\
 grep -c '${file}[^ ]*: *[0-9a-f]* [A-Zu] ' | grep -qx 1")
    endforeach()
endif()
