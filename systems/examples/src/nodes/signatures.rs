//! Ed25519 signatures. Each node has a file with its secret key, and all share a file with the public keys.

use std::fs;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use anyhow::{Context, Result};
use ed25519_dalek::{PUBLIC_KEY_LENGTH, Signature, Signer, SigningKey, VerifyingKey};
use paxprove_runtime::Config;

const PUBLIC_KEYS: &str = "public.keys";

pub fn generate_keys(folder: &Path, n_nodes: usize) -> Result<()> {
    let mut public = Vec::new();
    for index in 0..n_nodes {
        let mut secret = [0; 32];
        getrandom::fill(&mut secret)?;
        let path = folder.join(format!("n{index}.key"));
        fs::File::options().write(true).create_new(true).mode(0o600).open(path)?.write_all(&secret)?;
        public.extend(SigningKey::from_bytes(&secret).verifying_key().to_bytes());
    }
    Ok(fs::write(folder.join(PUBLIC_KEYS), public)?)
}

/// The keys that one node has.
pub struct Keys {
    own: SigningKey,
    public: Vec<VerifyingKey>,
}

impl Keys {
    pub fn read(config: &Config) -> Result<Self> {
        let secret =
            fs::read(config.directory.with_extension("key")).context("cannot read the secret key")?;
        let public =
            fs::read(config.directory.with_file_name(PUBLIC_KEYS)).context("cannot read the public keys")?;
        let public =
            public.chunks(PUBLIC_KEY_LENGTH).map(VerifyingKey::try_from).collect::<Result<_, _>>()?;
        Ok(Self { own: SigningKey::try_from(secret.as_slice())?, public })
    }

    pub fn sign(&self, bytes: &[u8]) -> Vec<u8> {
        self.own.sign(bytes).to_bytes().to_vec()
    }

    /// Whether the node with this name has signed the bytes.
    pub fn verify(&self, signer: &str, bytes: &[u8], signature: &[u8]) -> bool {
        let key = super::index_of(signer).and_then(|index| self.public.get(index));
        key.zip(Signature::from_slice(signature).ok())
            .is_some_and(|(key, it)| key.verify_strict(bytes, &it).is_ok())
    }
}
