find_package(Boost 1.81 REQUIRED COMPONENTS json)
holdfast_module(app_commands FOLDERS backup client develop doctor governance help links run setup
                DEPS base crypto mnemonic solidity placement chain env private_sealing ethereum
                ledger_contracts journal ledger private_group private_auditor pow session
                ledger_queries imported node_shared node_engines node_members api_wire
                api_http net sockets storage log_index dev_fork dev imported_explore app_config
                app_dev app_client app_cli app_links app_private app_node app_backup app_setup
                app_recover app_lab app_proposals links diagnosis console_explorer stages
                TEST_DEPS evm ledger_simulate ledger_verify api_methods
                api LIBRARIES Boost::headers Boost::json Threads::Threads EXCEPTIONS COLD)
