pkg_check_modules(HOLDFAST_GMP REQUIRED IMPORTED_TARGET gmp)
holdfast_module(pairing DEPS base LIBRARIES PkgConfig::HOLDFAST_GMP)
# Vectors would load the limbs that carry chains have just stored one by one, and wait for them.
target_compile_options(holdfast_pairing PRIVATE -fno-tree-vectorize)
