pkg_check_modules(HOLDFAST_P11_KIT REQUIRED p11-kit-1)  # only its headers: see p11_kit.h
include_directories(SYSTEM ${HOLDFAST_P11_KIT_INCLUDE_DIRS})
holdfast_module(pkcs11 DEPS base crypto LIBRARIES ${CMAKE_DL_LIBS} EXCEPTIONS COLD)
