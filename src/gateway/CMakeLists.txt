find_package(Boost 1.81 REQUIRED COMPONENTS json)
find_package(OpenSSL REQUIRED)
holdfast_module(gateway DEPS base crypto chain ledger_contracts ledger api_wire api_service
                api_methods api_http rpc_client sockets TEST_DEPS env evm mempool ledger_queries
                ledger_simulate ledger_verify node_shared storage app_config app_node api LIBRARIES
                Boost::headers Boost::json OpenSSL::SSL Threads::Threads EXCEPTIONS)
