//! The applications of chapter 4 of Honoré's dissertation, as clients of replicated objects.
//!
//! Each object is a cluster of its own. The clients follow `specs/objects` and `specs/transactions`, but are
//! written by hand and only tested.

pub mod commit;
pub mod key_value;
pub mod manager;

use std::path::Path;

use anyhow::Result;

use crate::cluster::{Cluster, Description, System, free_addresses, scratch_folder};

/// The lock, the data and the metadata of a store, or three resource managers.
pub const N_OBJECTS: usize = 3;

/// The clusters of an application.
pub struct Objects(pub Vec<Cluster>);

impl Objects {
    /// Starts them in a scratch folder, with the settings that `adjust` makes.
    pub fn start(system: System, name: &str, adjust: impl Fn(&mut Description)) -> Result<Self> {
        let folder = scratch_folder(name)?;
        let descriptions = Self::describe(system, &folder)?;
        let start = |mut description| {
            adjust(&mut description);
            Cluster::start(description)
        };
        descriptions.into_iter().map(start).collect::<Result<_>>().map(Self)
    }

    /// The ports are chosen together, since those of a cluster look free until its processes have started.
    fn describe(system: System, folder: &Path) -> Result<Vec<Description>> {
        let describe = |index| Description::new(system, &folder.join(format!("object{index}")));
        let mut descriptions = (0..N_OBJECTS).map(describe).collect::<Result<Vec<_>>>()?;
        let n_nodes = descriptions[0].addresses.len();
        let addresses = free_addresses(N_OBJECTS * n_nodes)?;
        for (description, addresses) in descriptions.iter_mut().zip(addresses.chunks(n_nodes)) {
            description.addresses = addresses.to_vec();
        }
        Ok(descriptions)
    }

    pub fn descriptions(&self) -> impl Iterator<Item = &Description> {
        self.0.iter().map(|cluster| &cluster.description)
    }

    /// Kills all nodes. It is an error if one has stopped by itself.
    pub fn stop(&mut self) -> Result<()> {
        self.0.iter_mut().try_for_each(|cluster| cluster.kill_all().map(|_| ()))
    }
}
