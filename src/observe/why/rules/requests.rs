//! Rules about a request that failed or was slow, for `why request`. `networking` has the settings that they may blame.

pub(crate) mod clients;
pub(crate) mod gap;
pub(crate) mod latency;
pub(crate) mod overload;
pub(super) mod packet;
pub(crate) mod request;
pub(crate) mod timeout;
