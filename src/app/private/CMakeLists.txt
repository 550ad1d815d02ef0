find_package(Boost 1.81 REQUIRED COMPONENTS json)
holdfast_module(app_private DEPS base crypto chain consensus env private_engine private_sealing
                private_group private_auditor ledger_queries session ledger_contracts ledger
                node_shared diagnosis
                storage net app_config app_client app_links TEST_DEPS ledger_verify
                ledger_simulate evm api_methods api_http api LIBRARIES Boost::json Threads::Threads
                EXCEPTIONS)
