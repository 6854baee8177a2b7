//! The wire format: each frame is a 32-bit length, followed by that many bytes in the format of `postcard`.

use anyhow::{Result, ensure};
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncRead, AsyncReadExt};

/// The size limit of a frame. A connection that announces a larger one is closed.
pub const MAX_FRAME_BYTES: usize = 16 << 20;

/// A frame to a node. The answer to a request is a frame with just the encoded response.
#[derive(Serialize, Deserialize)]
pub(crate) enum Frame<'a> {
    /// A message of the specification, with the sender's Lamport clock.
    Message {
        from: usize,
        number: u64,
        clock: u64,
        encoded: &'a [u8],
        signature: &'a [u8],
    },
    /// The numbers of received messages.
    Acknowledgment {
        from: usize,
        numbers: Vec<u64>,
    },
    Hint {
        from: usize,
        encoded: &'a [u8],
    },
    Request {
        encoded: &'a [u8],
    },
}

/// A value as a frame, with its length. It may be too long to be sent.
pub(crate) fn encode(value: &impl Serialize) -> Result<Vec<u8>> {
    let mut bytes = vec![0; 4];
    postcard::to_extend(value, &mut bytes)?;
    let length = bytes.len() - 4;
    bytes[..4].copy_from_slice(&u32::try_from(length)?.to_le_bytes());
    Ok(bytes)
}

/// Checks that the result of [`encode`] is short enough to be read.
pub(crate) fn check(frame: &[u8]) -> Result<()> {
    check_length(frame.len() - 4)
}

fn check_length(length: usize) -> Result<()> {
    ensure!(length <= MAX_FRAME_BYTES, "a frame of {length} bytes exceeds the limit of {MAX_FRAME_BYTES}");
    Ok(())
}

/// Reads the bytes of one frame. Memory is allocated only for bytes that arrive.
pub(crate) async fn read(input: &mut (impl AsyncRead + Unpin)) -> Result<Vec<u8>> {
    let length = input.read_u32_le().await? as usize;
    check_length(length)?;
    let mut bytes = Vec::with_capacity(length.min(1 << 16));
    input.take(length as u64).read_to_end(&mut bytes).await?;
    ensure!(bytes.len() == length, "the connection was closed inside a frame");
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn long_and_truncated_frames_are_errors() {
        let frame = encode(&"hello").unwrap();
        assert_eq!(read(&mut frame.as_slice()).await.unwrap(), frame[4..]);
        assert!(read(&mut &frame[..6]).await.unwrap_err().to_string().contains("inside a frame"));
        assert!(read(&mut [0xff; 8].as_slice()).await.unwrap_err().to_string().contains("exceeds the limit"));
    }
}
