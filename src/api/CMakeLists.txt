find_package(Boost 1.81 REQUIRED COMPONENTS json)
find_package(OpenSSL REQUIRED)
holdfast_module(api DEPS base crypto chain ethereum ledger_state evm ledger_contracts ledger mempool
                archive ledger_queries ledger_simulate links node_shared solidity console
                console_explorer sockets TEST_DEPS env ledger_verify LIBRARIES Boost::headers
                Boost::json OpenSSL::SSL Threads::Threads APART asio_loop.cpp caller_rules.cpp
                http_request.cpp http_response.cpp http_session.cpp server.cpp tls_stream.cpp
                websocket_pipe.cpp ws_session.cpp EXCEPTIONS)

# The description of the REST face is served as it stands in the repository.
file(READ ${CMAKE_CURRENT_SOURCE_DIR}/openapi.json OPENAPI_JSON)
configure_file(openapi.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/openapi.cpp @ONLY)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS openapi.json)
target_sources(holdfast_api PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/openapi.cpp)
