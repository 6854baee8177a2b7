//! The outgoing link to one node: it reconnects, retransmits, and injects faults.
//!
//! A link keeps a window of recent messages. It repeats each until it is acknowledged, and all of them on a
//! new connection, because a restarted node has lost its inbox. An older message may be lost. Duplicates are
//! not filtered and order is not restored, since the specification allows both.

use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio::time::{MissedTickBehavior, interval, sleep, timeout};

use crate::Faults;
use crate::frame::{self, Frame, MAX_FRAME_BYTES};

/// The number of messages in a window.
pub(crate) const WINDOW: usize = 1024;
const WINDOW_BYTES: usize = 2 * MAX_FRAME_BYTES;
const RETRANSMISSION: Duration = Duration::from_millis(200);
/// The period of acknowledgments and of attempts to connect.
const PERIOD: Duration = Duration::from_millis(25);
/// The time after which a connection that takes no data is given up.
const STALL: Duration = Duration::from_secs(5);
const MAX_DELAY_MS: u64 = 100;

/// An instruction to a link.
pub(crate) enum Command {
    /// Sends a frame until its number is acknowledged.
    Message(u64, Arc<[u8]>),
    /// Sends a frame once.
    Hint(Arc<[u8]>),
    /// Acknowledges a message from the other node.
    Acknowledge(u64),
    Acknowledged(Vec<u64>),
}

/// The handle of a link.
#[derive(Clone)]
pub(crate) struct Link(mpsc::Sender<Command>);

impl Link {
    pub(crate) fn spawn(from: usize, to: SocketAddr, faults: Faults) -> Self {
        let (sender, commands) = mpsc::channel(8 * WINDOW);
        tokio::spawn(Outbox { from, faults, ..Outbox::default() }.serve(to, commands));
        Self(sender)
    }

    /// Queues a command. If the queue is full it is dropped, like a packet. So is a frame that is too long,
    /// with a warning: the specification lets the network lose any message.
    pub(crate) fn send(&self, command: Command) {
        if let Command::Message(_, frame) | Command::Hint(frame) = &command
            && let Err(error) = frame::check(frame)
        {
            eprintln!("warning: a message is not sent: {error}");
            return;
        }
        let _ = self.0.try_send(command);
    }
}

#[derive(Default)]
struct Outbox {
    from: usize,
    faults: Faults,
    window: VecDeque<(u64, Arc<[u8]>)>,
    window_bytes: usize,
    /// The messages of the window that await an acknowledgment, with the time of their last transmission.
    unacknowledged: BTreeMap<u64, (Instant, Arc<[u8]>)>,
    received: Vec<u64>,
    delayed: Vec<(Instant, Arc<[u8]>)>,
    /// The bytes to write next.
    output: Vec<u8>,
}

impl Outbox {
    async fn serve(mut self, to: SocketAddr, mut commands: mpsc::Receiver<Command>) {
        while !commands.is_closed() {
            let connection = timeout(STALL, TcpStream::connect(to)).await;
            while let Ok(command) = commands.try_recv() {
                self.execute(command);
            }
            self.output.clear();
            self.delayed.clear();
            if let Ok(Ok(stream)) = connection {
                // Every error has the same remedy.
                let _ = self.converse(stream, &mut commands).await;
            }
            sleep(PERIOD).await;
        }
    }

    async fn converse(
        &mut self,
        mut stream: TcpStream,
        commands: &mut mpsc::Receiver<Command>,
    ) -> Result<()> {
        stream.set_nodelay(true)?;
        for (number, frame) in self.window.clone() {
            self.transmit(&frame);
            self.unacknowledged.insert(number, (Instant::now(), frame));
        }
        let mut timer = interval(PERIOD);
        timer.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut batch = Vec::new();
        loop {
            timeout(STALL, stream.write_all(&self.output)).await??;
            self.output.clear();
            tokio::select! {
                n_commands = commands.recv_many(&mut batch, WINDOW) => {
                    if n_commands == 0 {
                        return Ok(());
                    }
                    for command in batch.drain(..) {
                        self.execute(command);
                    }
                }
                _ = timer.tick() => self.on_timer()?,
                _ = stream.read_u8() => bail!("the connection was closed"),
            }
        }
    }

    fn execute(&mut self, command: Command) {
        match command {
            Command::Message(number, frame) => {
                self.transmit(&frame);
                self.window_bytes += frame.len();
                self.window.push_back((number, frame.clone()));
                self.unacknowledged.insert(number, (Instant::now(), frame));
                while (self.window.len() > WINDOW || self.window_bytes > WINDOW_BYTES)
                    && let Some((oldest, frame)) = self.window.pop_front()
                {
                    self.window_bytes -= frame.len();
                    self.unacknowledged.remove(&oldest);
                }
            }
            Command::Hint(frame) => self.transmit(&frame),
            Command::Acknowledge(number) if self.received.len() < 8 * WINDOW => self.received.push(number),
            Command::Acknowledge(_) => {}
            Command::Acknowledged(numbers) => {
                for number in numbers {
                    self.unacknowledged.remove(&number);
                }
            }
        }
    }

    fn on_timer(&mut self) -> Result<()> {
        let now = Instant::now();
        for (_, frame) in self.delayed.extract_if(.., |(due, _)| *due <= now) {
            self.output.extend(&*frame);
        }
        let mut due = Vec::new();
        for (sent, frame) in self.unacknowledged.values_mut().filter(|it| now - it.0 >= RETRANSMISSION) {
            *sent = now;
            due.push(frame.clone());
        }
        if !self.received.is_empty() {
            let numbers = std::mem::take(&mut self.received);
            due.push(frame::encode(&Frame::Acknowledgment { from: self.from, numbers })?.into());
        }
        for frame in &due {
            self.transmit(frame);
        }
        Ok(())
    }

    fn transmit(&mut self, frame: &Arc<[u8]>) {
        let happens = |probability: f64| fastrand::f64() < probability;
        let later = || (Instant::now() + Duration::from_millis(fastrand::u64(..MAX_DELAY_MS)), frame.clone());
        if happens(self.faults.drop) {
            return;
        }
        if happens(self.faults.duplicate) {
            self.delayed.push(later());
        }
        if happens(self.faults.delay) { self.delayed.push(later()) } else { self.output.extend(&**frame) }
    }
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn a_message_that_is_too_long_is_dropped_and_the_next_is_sent() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let link = Link::spawn(0, listener.local_addr().unwrap(), Faults::default());
        link.send(Command::Message(7, frame::encode(&"x".repeat(MAX_FRAME_BYTES)).unwrap().into()));
        link.send(Command::Message(8, frame::encode(&42_u8).unwrap().into()));
        let (mut stream, _) = listener.accept().await.unwrap();
        assert_eq!(frame::read(&mut stream).await.unwrap(), [42]);
    }

    #[tokio::test]
    async fn a_message_is_repeated_until_acknowledged_and_on_each_connection() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let link = Link::spawn(0, listener.local_addr().unwrap(), Faults::default());
        link.send(Command::Message(7, frame::encode(&42_u8).unwrap().into()));
        let (mut first, _) = listener.accept().await.unwrap();
        for _ in 0..2 {
            assert_eq!(frame::read(&mut first).await.unwrap(), [42]);
        }
        link.send(Command::Acknowledged(vec![7]));
        drop(first);
        let (mut second, _) = listener.accept().await.unwrap();
        assert_eq!(frame::read(&mut second).await.unwrap(), [42]);
    }
}
