pkg_check_modules(HOLDFAST_GMP REQUIRED IMPORTED_TARGET gmp)
holdfast_module(pairing DEPS base LIBRARIES PkgConfig::HOLDFAST_GMP)
# Vectors would load the limbs that carry chains have just stored one by one, and wait for them.
target_compile_options(holdfast_pairing PRIVATE -fno-tree-vectorize)
# Guards only for arrays of bytes. On each array of limbs, they made BLS12-381 a third slower.
if(HOLDFAST_HARDENED)
    target_compile_options(holdfast_pairing PRIVATE -fstack-protector)
    set_target_properties(holdfast_pairing PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
endif()
