//! A client's connection to one node.

use std::net::SocketAddr;

use anyhow::Result;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::io::{AsyncWriteExt, BufReader};
use tokio::net::TcpStream;

use crate::frame::{self, Frame};

/// A connection, which is opened by the first call and after each failure.
pub struct Client {
    address: SocketAddr,
    stream: Option<BufReader<TcpStream>>,
}

impl Client {
    /// A client of the node at this address.
    pub fn new(address: SocketAddr) -> Self {
        Self { address, stream: None }
    }

    /// Sends a request and waits for its response. It may be canceled, for example by a timeout.
    pub async fn call<R: DeserializeOwned>(&mut self, request: &impl Serialize) -> Result<R> {
        let mut stream = if let Some(stream) = self.stream.take() {
            stream
        } else {
            let stream = TcpStream::connect(self.address).await?;
            stream.set_nodelay(true)?;
            BufReader::new(stream)
        };
        let frame = frame::encode(&Frame::Request { encoded: &postcard::to_vec(request)? })?;
        frame::check(&frame)?;
        stream.write_all(&frame).await?;
        let response = postcard::from_bytes(&frame::read(&mut stream).await?)?;
        self.stream = Some(stream);
        Ok(response)
    }
}
