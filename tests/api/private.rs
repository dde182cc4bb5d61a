//! What the documented dependency must not reach. `.ci/api` requires each line to fail with the error that it names.

use swarmlab::engine::Kernel; // E0603
use swarmlab::internals; // E0432
use swarmlab::scenario::Scenario; // E0603
use swarmlab::scenario::run::Run; // E0603
use swarmlab::session::Session; // E0603
use swarmlab::swarm::world::World; // E0603

fn reach_the_world() {
    swarmlab::Lab::new(1, 0).session().world(); // E0599
}
