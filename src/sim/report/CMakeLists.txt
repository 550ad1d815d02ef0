holdfast_module(sim_report DEPS base chain consensus bft ledger node_shared sim_plan sim_run
                sim_campaign EXCEPTIONS COLD)
