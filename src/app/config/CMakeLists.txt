pkg_check_modules(HOLDFAST_UTF8PROC REQUIRED IMPORTED_TARGET libutf8proc)
holdfast_module(app_config DEPS base crypto age chain env journal ledger_state ledger node_shared
                ethereum imported ledger_contracts ledger_simulate
                node_members node_recover console oidc api_service rpc_client net sockets storage
                pkcs11 LIBRARIES PkgConfig::HOLDFAST_UTF8PROC EXCEPTIONS COLD)
