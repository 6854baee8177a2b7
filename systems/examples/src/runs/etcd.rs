//! Starts a three-node etcd on loopback with its default durability, and writes to it over gRPC.

use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use bytes::Bytes;
use h2::client::SendRequest;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::cluster::{Process, free_addresses};

pub struct Etcd {
    addresses: Vec<SocketAddr>,
    _processes: Vec<Process>,
}

impl Etcd {
    pub fn start(folder: &Path) -> Result<Self> {
        let mut addresses = free_addresses(6)?;
        let peers = addresses.split_off(3);
        let members: Vec<String> =
            peers.iter().enumerate().map(|(n, peer)| format!("n{n}=http://{peer}")).collect();
        let mut processes = Vec::new();
        for (n, (client, peer)) in addresses.iter().zip(&peers).enumerate() {
            let mut command = Command::new("etcd");
            command.args([format!("--name=n{n}"), format!("--initial-cluster={}", members.join(","))]);
            command.args(
                ["listen-client", "advertise-client"].map(|flag| format!("--{flag}-urls=http://{client}")),
            );
            command.args(
                ["listen-peer", "initial-advertise-peer"].map(|flag| format!("--{flag}-urls=http://{peer}")),
            );
            command.arg("--data-dir").arg(folder.join(format!("n{n}")));
            let process = Process::spawn(&mut command, &folder.join(format!("n{n}.log")));
            processes.push(process.context("install etcd, which Debian has as `etcd-server`")?);
        }
        Ok(Self { addresses, _processes: processes })
    }

    /// The address of the leader, so that no write has to be forwarded.
    pub async fn leader(&self) -> Result<SocketAddr> {
        for &address in self.addresses.iter().cycle().take(300) {
            let metrics = tokio::time::timeout(Duration::from_secs(2), metrics(address)).await;
            if metrics.is_ok_and(|it| it.is_ok_and(|text| text.contains("\netcd_server_is_leader 1"))) {
                return Ok(address);
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        bail!("etcd has elected no leader")
    }
}

async fn metrics(address: SocketAddr) -> Result<String> {
    let (mut stream, mut text) = (TcpStream::connect(address).await?, String::new());
    stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").await?;
    stream.read_to_string(&mut text).await?;
    Ok(text)
}

pub struct EtcdClient {
    uri: http::Uri,
    connection: SendRequest<Bytes>,
}

impl EtcdClient {
    pub async fn connect(address: SocketAddr) -> Result<Self> {
        let stream = TcpStream::connect(address).await?;
        stream.set_nodelay(true)?;
        let (connection, driver) = h2::client::handshake(stream).await?;
        tokio::spawn(driver);
        Ok(Self { uri: format!("http://{address}/etcdserverpb.KV/Put").parse()?, connection })
    }

    pub async fn put(&mut self, key: &str, value: &str) -> Result<()> {
        // A gRPC frame with the protocol buffer `PutRequest`, whose first two fields are the key and the value.
        let mut body = vec![0; 5];
        for (tag, field) in [(0x0a, key), (0x12, value)] {
            let (low, high) = (u8::try_from(field.len() % 128)?, u8::try_from(field.len() / 128)?);
            body.extend(if high == 0 { vec![tag, low] } else { vec![tag, low | 0x80, high] });
            body.extend(field.as_bytes());
        }
        let length = u32::try_from(body.len() - 5)?;
        body[1..5].copy_from_slice(&length.to_be_bytes());
        let request = http::Request::post(self.uri.clone()).header("content-type", "application/grpc");
        std::future::poll_fn(|context| self.connection.poll_ready(context)).await?;
        let (response, mut stream) =
            self.connection.send_request(request.header("te", "trailers").body(())?, false)?;
        stream.send_data(body.into(), true)?;
        let mut body = response.await?.into_body();
        while let Some(chunk) = body.data().await {
            body.flow_control().release_capacity(chunk?.len())?;
        }
        let trailers = body.trailers().await?.unwrap_or_default();
        ensure!(
            trailers.get("grpc-status").is_some_and(|status| status == "0"),
            "etcd refused a write: {trailers:?}"
        );
        Ok(())
    }
}
