//! Rules about the cluster: the managers' quorum, hosts and their daemons, joining and leaving, and faulty links.

pub(crate) mod forced;
pub(crate) mod link;
pub(crate) mod membership;
pub(crate) mod node;
pub(crate) mod quorum;
