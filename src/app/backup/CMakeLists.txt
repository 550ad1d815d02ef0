find_package(Boost 1.81 REQUIRED COMPONENTS json)
holdfast_module(app_backup DEPS base crypto age chain env ledger_state ledger_contracts journal
                ledger archive ledger_verify node_shared node_backup api_service storage app_config
                app_client ethereum imported ledger_simulate TEST_DEPS ledger_queries app_setup
                LIBRARIES Boost::json EXCEPTIONS COLD)
