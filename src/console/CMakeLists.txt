find_package(Boost 1.81 REQUIRED COMPONENTS json)
holdfast_module(console DEPS base crypto chain ledger node_shared LIBRARIES Boost::json EXCEPTIONS
                COLD)

# Texts, styles and scripts are served as they stand in the repository.
file(GLOB resources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS
     words/*.json *.css *.js *.svg stage/*.html stage/*.css stage/*.js stage/words-*.json
     stage/liar-run.json)
set(RESOURCES "")
foreach(resource ${resources})
    file(READ ${resource} text)
    string(APPEND RESOURCES "    Resource{\"${resource}\", R\"resource(${text})resource\"sv},\n")
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${resource})
endforeach()
include(proof/bundle.cmake)
configure_file(resources.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/resources.cpp @ONLY)
target_sources(holdfast_console PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/resources.cpp)
