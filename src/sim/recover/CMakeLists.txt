holdfast_module(sim_recover DEPS base crypto chain consensus bft env journal ledger ledger_queries
                ledger_verify node_shared node_members node node_recover sim_plan sim_world sim_run
                sim_combined EXCEPTIONS)
