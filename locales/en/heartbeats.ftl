heartbeats_help = Skip the heartbeats of a steady cluster, or simulate all
heartbeats_help_details =
    Skipping makes idle time free. It changes the number of events and the
    fingerprint, but nothing that happens. Lessons simulate all heartbeats.
heartbeats_skipped = steady heartbeats are skipped
heartbeats_simulated = all heartbeats are simulated
