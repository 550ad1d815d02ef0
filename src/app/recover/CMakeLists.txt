holdfast_module(app_recover DEPS base crypto chain env journal ledger ledger_state ledger_queries
                node_shared node_members node_recover net storage diagnosis app_config app_client
                app_node app_backup app_setup EXCEPTIONS COLD)
