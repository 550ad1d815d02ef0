find_package(Boost 1.81 REQUIRED COMPONENTS json)
find_package(OpenSSL REQUIRED)
holdfast_module(app_client DEPS base crypto chain ledger_contracts ledger mempool node_shared
                ledger_queries node_members diagnosis api_wire rpc_client sockets storage app_config
                TEST_DEPS env evm ledger_simulate ledger_verify api_methods api_http api LIBRARIES
                Boost::headers Boost::json OpenSSL::SSL EXCEPTIONS)
