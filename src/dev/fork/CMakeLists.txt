find_package(Boost 1.81 REQUIRED COMPONENTS json)
holdfast_module(dev_fork DEPS base crypto chain env ledger_state ledger_contracts ledger storage
                api_wire api_service api_methods rpc_client TEST_DEPS evm mempool ledger_simulate
                ledger_queries ledger_verify node_shared LIBRARIES Boost::headers Boost::json
                Threads::Threads EXCEPTIONS)
