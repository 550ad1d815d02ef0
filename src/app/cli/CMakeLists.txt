holdfast_module(app_cli DEPS base sim_options app_client EXCEPTIONS COLD)
