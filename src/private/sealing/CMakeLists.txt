pkg_check_modules(HOLDFAST_SODIUM REQUIRED IMPORTED_TARGET libsodium)
holdfast_module(private_sealing DEPS base crypto chain LIBRARIES PkgConfig::HOLDFAST_SODIUM)
