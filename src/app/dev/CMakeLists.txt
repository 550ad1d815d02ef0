holdfast_module(app_dev DEPS base crypto mnemonic chain env ledger api_service api_http sockets
                storage dev_fork dev app_config EXCEPTIONS COLD)
