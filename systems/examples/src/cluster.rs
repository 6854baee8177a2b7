//! The description of a cluster, and its processes.

use std::fs::{self, File};
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::str::FromStr;

use anyhow::{Context, Result, bail, ensure};
use paxprove_runtime::{Config, Faults};
use serde::{Deserialize, Serialize};

const DESCRIPTION_FILE: &str = "cluster.json";

/// A protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum System {
    /// Three acceptors and two proposers.
    Disel,
    Multipaxos,
    /// Multi-Paxos with the bug that the build script plants.
    Planted,
    /// Three replicas and the master.
    Chain,
    Raft,
    /// Three honest replicas and one that lies.
    Genjolteon,
}

impl FromStr for System {
    type Err = anyhow::Error;

    fn from_str(name: &str) -> Result<Self> {
        let system = serde_json::from_value(name.into())?;
        ensure!(cfg!(feature = "full") || system == Self::Multipaxos, "`{name}` needs the feature `full`");
        Ok(system)
    }
}

/// The settings that all nodes and clients share.
#[derive(Clone, Serialize, Deserialize)]
pub struct Description {
    pub system: System,
    #[serde(skip)]
    pub folder: PathBuf,
    pub addresses: Vec<SocketAddr>,
    pub is_traced: bool,
    pub faults: Faults,
    /// Whether these replicas of Multi-Paxos are a resource manager of two-phase commit instead of a store.
    #[serde(default)]
    pub is_manager: bool,
}

impl Description {
    /// A traced cluster on free loopback ports, in a directory that must be new or empty.
    pub fn new(system: System, folder: &Path) -> Result<Self> {
        fs::create_dir_all(folder)?;
        ensure!(fs::read_dir(folder)?.next().is_none(), "`{}` is not empty", folder.display());
        let n_nodes = match system {
            System::Multipaxos | System::Planted => 3,
            System::Chain | System::Genjolteon => 4,
            System::Disel | System::Raft => 5,
        };
        #[cfg(feature = "full")]
        if system == System::Genjolteon {
            crate::nodes::signatures::generate_keys(folder, n_nodes)?;
        }
        let addresses = free_addresses(n_nodes)?;
        Ok(Self {
            system,
            folder: folder.to_owned(),
            addresses,
            is_traced: true,
            faults: Faults::default(),
            is_manager: false,
        })
    }

    pub fn read(folder: &Path) -> Result<Self> {
        let path = folder.join(DESCRIPTION_FILE);
        let text = fs::read(&path).with_context(|| format!("cannot read `{}`", path.display()))?;
        Ok(Self { folder: folder.to_owned(), ..serde_json::from_slice(&text)? })
    }

    /// Replaces the file in one step, so that a crash leaves the old or the new one.
    fn write(&self) -> Result<()> {
        let draft = self.folder.join(format!("{DESCRIPTION_FILE}.new"));
        fs::write(&draft, serde_json::to_vec_pretty(self)?)?;
        File::open(&draft)?.sync_all()?;
        fs::rename(draft, self.folder.join(DESCRIPTION_FILE))?;
        Ok(File::open(&self.folder)?.sync_all()?)
    }

    pub fn config(&self, index: usize) -> Config {
        let Self { addresses, is_traced, faults, .. } = self.clone();
        Config {
            addresses,
            index,
            interface: None,
            directory: self.folder.join(format!("n{index}")),
            is_traced,
            faults,
        }
    }
}

/// An empty directory for the files of a run, next to this program. It replaces that of the previous run.
pub fn scratch_folder(name: &str) -> Result<PathBuf> {
    let folder = std::env::current_exe()?.with_file_name("runs").join(name);
    if folder.exists() {
        fs::remove_dir_all(&folder)?;
    }
    fs::create_dir_all(&folder)?;
    Ok(folder)
}

/// Unused loopback addresses. The ports lie below those of outgoing connections, so that they are still free
/// when a node restarts.
pub fn free_addresses(n: usize) -> Result<Vec<SocketAddr>> {
    let ports = fastrand::u16(20_000..30_000)..32_000;
    let listeners: Vec<_> =
        ports.filter_map(|port| TcpListener::bind((Ipv4Addr::LOCALHOST, port)).ok()).take(n).collect();
    ensure!(listeners.len() == n, "there are too few free ports");
    listeners.iter().map(|listener| Ok(listener.local_addr()?)).collect()
}

/// A child process that is killed, as by `kill -9`, when this value is dropped.
pub struct Process(Child);

impl Process {
    /// Starts a process whose output is appended to a file.
    pub fn spawn(command: &mut Command, log: &Path) -> Result<Self> {
        let log = File::options().create(true).append(true).open(log)?;
        let child = command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log).spawn();
        Ok(Self(child.with_context(|| format!("cannot run `{}`", command.get_program().display()))?))
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The running nodes.
pub struct Cluster {
    pub description: Description,
    processes: Vec<Option<Process>>,
}

impl Cluster {
    pub fn start(description: Description) -> Result<Self> {
        description.write()?;
        let mut cluster =
            Self { processes: description.addresses.iter().map(|_| None).collect(), description };
        (0..cluster.processes.len()).try_for_each(|index| cluster.start_node(index))?;
        Ok(cluster)
    }

    pub fn start_node(&mut self, index: usize) -> Result<()> {
        let mut command = Command::new(std::env::current_exe()?);
        command.arg("node").arg(&self.description.folder).arg(index.to_string());
        self.processes[index] = Some(Process::spawn(&mut command, &self.log(index))?);
        Ok(())
    }

    /// Kills a node, and returns whether it was running. It is an error if it has stopped by itself.
    pub fn kill(&mut self, index: usize) -> Result<bool> {
        let Some(mut process) = self.processes[index].take() else { return Ok(false) };
        if let Some(status) = process.0.try_wait()? {
            bail!("node {index} has stopped ({status}):\n{}", fs::read_to_string(self.log(index))?);
        }
        Ok(true)
    }

    /// Kills all nodes, and returns those that were running.
    pub fn kill_all(&mut self) -> Result<Vec<usize>> {
        let mut running = Vec::new();
        for index in 0..self.processes.len() {
            running.extend(self.kill(index)?.then_some(index));
        }
        Ok(running)
    }

    pub fn process_id(&self, index: usize) -> Option<u32> {
        self.processes[index].as_ref().map(|process| process.0.id())
    }

    /// The file with a node's output.
    pub fn log(&self, index: usize) -> PathBuf {
        self.description.folder.join(format!("n{index}.log"))
    }
}
