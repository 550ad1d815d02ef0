holdfast_module(sim_payments DEPS base crypto chain env ledger_state ledger_contracts ledger
                ledger_queries ledger_simulate sim_options sim_explore sim_plan)
