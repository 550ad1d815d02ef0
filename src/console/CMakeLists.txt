find_package(Boost 1.81 REQUIRED COMPONENTS json)
holdfast_module(console DEPS base crypto chain ledger ledger_queries node_shared diagnosis LIBRARIES
                Boost::json EXCEPTIONS COLD)

# Texts, styles and scripts are served as they stand in the repository.
file(GLOB resources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS
     words/*.json *.css *.js *.svg stage/*.html stage/*.css stage/*.js stage/words-*.json
     stage/liar-run.json)
# These belong to the package holdfast-client. They import no library, and are served by name.
get_filename_component(proof_sources ../../library/client/src/proof ABSOLUTE)
file(GLOB shared CONFIGURE_DEPENDS ${proof_sources}/proof_*.js)
set(RESOURCES "")
foreach(resource ${resources} ${shared})
    file(READ ${resource} text)
    string(REPLACE "${proof_sources}/" "" served "${resource}")
    string(APPEND RESOURCES "    Resource{\"${served}\", R\"resource(${text})resource\"sv},\n")
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${resource})
endforeach()
include(proof/bundle.cmake)
configure_file(resources.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/resources.cpp @ONLY)
target_sources(holdfast_console PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/resources.cpp)
