# Packs the two packages for npm into HOLDFAST_BUILD. Neither has a script that runs when it is
# installed. Also given: HOLDFAST_SOURCE, HOLDFAST_VERSION.
set(stage "${HOLDFAST_BUILD}/npm")
set(main "${stage}/holdfast")
set(platform "${stage}/holdfast-linux-x64")
file(REMOVE_RECURSE "${stage}")
execute_process(COMMAND "${CMAKE_COMMAND}" --install "${HOLDFAST_BUILD}" --strip
                        --prefix "${stage}/installed" OUTPUT_QUIET COMMAND_ERROR_IS_FATAL ANY)
set(documents "${stage}/installed/share/doc/holdfast")

file(GLOB plugin "${HOLDFAST_SOURCE}/packaging/hardhat/*.js")
file(COPY ${plugin} DESTINATION "${main}/hardhat")
file(GLOB plugin_3 "${HOLDFAST_SOURCE}/packaging/hardhat/v3/*.m[jt]s")
file(COPY ${plugin_3} DESTINATION "${main}/hardhat/v3")
file(GLOB launcher "${CMAKE_CURRENT_LIST_DIR}/*.cjs")
file(COPY ${launcher} DESTINATION "${main}/npm")
file(COPY "${documents}/README.md" "${documents}/LICENSE" DESTINATION "${main}")
file(COPY "${stage}/installed/bin" "${documents}/licences" "${documents}/holdfast.cdx.json"
     DESTINATION "${platform}")
file(COPY "${documents}/LICENSE" "${documents}/copyright" DESTINATION "${platform}/licences")

foreach(name holdfast holdfast-linux-x64)
    configure_file("${CMAKE_CURRENT_LIST_DIR}/${name}.json.in" "${stage}/${name}/package.json"
                   @ONLY)
    execute_process(COMMAND npm pack --loglevel=error --pack-destination "${HOLDFAST_BUILD}"
                    WORKING_DIRECTORY "${stage}/${name}" COMMAND_ERROR_IS_FATAL ANY)
endforeach()
file(REMOVE_RECURSE "${stage}")
