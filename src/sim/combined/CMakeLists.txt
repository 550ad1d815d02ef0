holdfast_module(sim_combined DEPS base crypto chain consensus env ledger_state ledger_contracts
                ledger ledger_queries ledger_simulate ledger_verify private_sealing private_group
                private_auditor links paxos raft node_members node_backup node sim_plan sim_model
                sim_world sim_run sim_private EXCEPTIONS)
