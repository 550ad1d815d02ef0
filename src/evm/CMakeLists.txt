find_package(OpenSSL REQUIRED)
pkg_check_modules(HOLDFAST_GMP REQUIRED IMPORTED_TARGET gmp)
holdfast_module(evm DEPS base crypto pairing chain TEST_DEPS ledger_state
                LIBRARIES OpenSSL::Crypto PkgConfig::HOLDFAST_GMP)
# Words are written limb by limb, so a larger read from the stack would have to wait for them.
set_source_files_properties(interpreter.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
                            SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS -fno-tree-slp-vectorize)
