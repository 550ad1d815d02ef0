find_package(Boost 1.81 REQUIRED COMPONENTS json)
holdfast_module(app_links DEPS base crypto chain ledger_contracts ledger mempool pow ledger_queries
                node_shared links api_wire app_config app_client TEST_DEPS env evm ledger_simulate
                ledger_verify api_methods api_http api LIBRARIES Boost::json Threads::Threads
                EXCEPTIONS)
