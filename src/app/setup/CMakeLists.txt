find_package(Boost 1.81 REQUIRED COMPONENTS json)
holdfast_module(app_setup DEPS base crypto chain env ledger_state ledger_contracts journal ledger
                ledger_queries node_engines node_members sockets storage app_config app_client
                TEST_DEPS app_node app_backup LIBRARIES Boost::headers Boost::json EXCEPTIONS COLD)
