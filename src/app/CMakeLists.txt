holdfast_module(app DEPS app_client app_cli app_commands TEST_DEPS base env chain journal
                ledger_state ledger storage app_config app_backup app_setup)

holdfast_program(holdfast main/main.cpp holdfast_app)
