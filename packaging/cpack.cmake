# Read by CPack once for each kind of package. A Debian package belongs below /usr, and has files
# below /etc as well; an archive is unpacked wherever its user wants it.
if(NOT CPACK_HOLDFAST_HAS_CHECKER)
    message(FATAL_ERROR "This build lacks the console's checker of proofs, which packages have. "
                        "Install npm, and configure with -DHOLDFAST_CONSOLE=on.")
endif()
if(CPACK_GENERATOR STREQUAL "DEB")
    set(CPACK_SET_DESTDIR ON)
    set(CPACK_INSTALL_PREFIX /usr)
else()
    string(JOIN - CPACK_PACKAGE_FILE_NAME ${CPACK_PACKAGE_NAME} ${CPACK_PACKAGE_VERSION}
           ${CPACK_HOLDFAST_SYSTEM} ${CMAKE_HOST_SYSTEM_PROCESSOR})
endif()
# All files get the time of the commit, so that two builds of it give the same packages.
if(NOT DEFINED ENV{SOURCE_DATE_EPOCH})
    execute_process(COMMAND git log -1 --format=%ct WORKING_DIRECTORY "${CMAKE_CURRENT_LIST_DIR}"
                    OUTPUT_VARIABLE committed OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
    if(committed)
        set(ENV{SOURCE_DATE_EPOCH} ${committed})
    endif()
endif()
