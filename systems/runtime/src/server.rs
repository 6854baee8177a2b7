//! Accepts connections from nodes and clients, and turns their frames into events.

use std::time::Duration;

use anyhow::{Context, Result};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, oneshot};

use crate::frame::{self, Frame};
use crate::link::{Command, Link};

/// An input of a node, not yet decoded.
pub(crate) enum Event {
    Message {
        clock: u64,
        encoded: Vec<u8>,
        signature: Vec<u8>,
    },
    Hint {
        from: usize,
        encoded: Vec<u8>,
    },
    /// A request, and the channel for the frame of its response.
    Request {
        encoded: Vec<u8>,
        reply: oneshot::Sender<Vec<u8>>,
    },
}

pub(crate) async fn serve(listener: TcpListener, links: Vec<Option<Link>>, events: mpsc::Sender<Event>) {
    loop {
        if let Ok((stream, _)) = listener.accept().await {
            // An invalid frame ends only its connection.
            tokio::spawn(converse(stream, links.clone(), events.clone()));
        } else {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }
}

async fn converse(stream: TcpStream, links: Vec<Option<Link>>, events: mpsc::Sender<Event>) -> Result<()> {
    stream.set_nodelay(true)?;
    let mut stream = BufReader::with_capacity(1 << 16, stream);
    let link = |from: usize| links.get(from).and_then(Option::as_ref).context("no such node");
    loop {
        match postcard::from_bytes(&frame::read(&mut stream).await?)? {
            Frame::Message { from, number, clock, encoded, signature } => {
                link(from)?.send(Command::Acknowledge(number));
                events
                    .send(Event::Message { clock, encoded: encoded.into(), signature: signature.into() })
                    .await?;
            }
            Frame::Acknowledgment { from, numbers } => link(from)?.send(Command::Acknowledged(numbers)),
            Frame::Hint { from, encoded } => {
                link(from)?;
                events.send(Event::Hint { from, encoded: encoded.into() }).await?;
            }
            Frame::Request { encoded } => {
                let (reply, response) = oneshot::channel();
                events.send(Event::Request { encoded: encoded.into(), reply }).await?;
                // A client sends nothing while it waits, so any input means that it has given up.
                let response = tokio::select! {
                    response = response => response?,
                    _ = stream.fill_buf() => return Ok(()),
                };
                stream.write_all(&response).await?;
            }
        }
    }
}
