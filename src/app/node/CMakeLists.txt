find_package(Boost 1.81 REQUIRED COMPONENTS json)
holdfast_module(app_node DEPS base age chain consensus env pkcs11 journal ledger pow archive
                ledger_state ledger_queries node_backup node_shared node_engines node_members node
                console api_service api_methods api_http net sockets storage log_index
                solidity_folder app_config app_client app_backup app_links app_private gateway
                imported_explore stages
                TEST_DEPS crypto ledger_contracts ledger_simulate ledger_verify app_setup api
                LIBRARIES Boost::json Threads::Threads EXCEPTIONS)
