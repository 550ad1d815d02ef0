find_package(Boost 1.81 REQUIRED COMPONENTS json)
find_package(OpenSSL REQUIRED)
holdfast_module(api_rest DEPS solidity mempool ledger_contracts ledger console console_explorer
                api_wire api_service api_methods stages
                LIBRARIES Boost::headers Boost::json OpenSSL::SSL EXCEPTIONS)

# The description of the REST face is served as it stands in the repository.
file(READ ${CMAKE_CURRENT_SOURCE_DIR}/openapi.json OPENAPI_JSON)
configure_file(openapi.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/openapi.cpp @ONLY)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS openapi.json)
target_sources(holdfast_api_rest PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/openapi.cpp)
