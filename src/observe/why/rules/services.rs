//! Rules about a service as a whole: its replica count, updates and rollbacks, settings, stack, volumes and secrets.

pub(crate) mod configuration;
pub(crate) mod obeyed;
pub(crate) mod obstruction;
pub(crate) mod replicas;
pub(crate) mod service;
pub(crate) mod stack;
pub(crate) mod storage;
pub(crate) mod unarrived;
pub(crate) mod update;
