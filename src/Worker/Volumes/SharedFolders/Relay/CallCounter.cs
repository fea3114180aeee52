using System.Buffers.Binary;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay;

/// <summary>
/// Counts the calls of a client and their replies, from the record marks and headers of ONC RPC (RFC 5531). It reads no argument. Each
/// direction has one writer.
/// </summary>
internal sealed class CallCounter
{
    private const uint Call = 0, Reply = 1;

    private readonly RecordReader fromClient = new(), fromServer = new();
    private volatile int calls, replies;

    /// <summary>The number of the handshake among the calls; 0: it has not been made.</summary>
    private volatile int handshake;

    /// <summary>The server has replied to the client's handshake.</summary>
    internal bool HasHandshake => handshake > 0 && replies >= handshake;

    /// <summary>The number of calls if all have their reply; else null.</summary>
    internal int? Completed => calls is var made && made == replies ? made : null;

    internal void AddFromClient(ReadOnlySpan<byte> bytes)
    {
        while (fromClient.TryReadRecord(ref bytes))
        {
            if (fromClient.Type != Call)
                continue;
            calls++;
            if (handshake == 0 && fromClient.Program == GlusterFs.HandshakeProgram)
                handshake = calls;
        }
    }

    /// <summary>The server's own calls invalidate the client's cache, and get no reply.</summary>
    internal void AddFromServer(ReadOnlySpan<byte> bytes)
    {
        while (fromServer.TryReadRecord(ref bytes))
        {
            if (fromServer.Type == Reply)
                replies++;
        }
    }

    private sealed class RecordReader
    {
        private const uint LastFragment = 0x8000_0000;

        private readonly byte[] mark = new byte[sizeof(uint)];

        /// <summary>The xid, the type, and for a call the version of RPC and the program.</summary>
        private readonly byte[] header = new byte[4 * sizeof(uint)];

        private int markBytes, headerBytes, left;

        internal uint Type => BinaryPrimitives.ReadUInt32BigEndian(header.AsSpan(sizeof(uint)));

        internal uint Program => BinaryPrimitives.ReadUInt32BigEndian(header.AsSpan(3 * sizeof(uint)));

        /// <summary>Consumes the bytes up to the end of a record. False: they end before that.</summary>
        internal bool TryReadRecord(ref ReadOnlySpan<byte> bytes)
        {
            while (!bytes.IsEmpty)
            {
                if (markBytes < mark.Length)
                {
                    mark[markBytes++] = bytes[0];
                    bytes = bytes[1..];
                    if (markBytes < mark.Length)
                        continue;
                    left = (int)(BinaryPrimitives.ReadUInt32BigEndian(mark) & ~LastFragment);
                }

                var taken = Math.Min(left, bytes.Length);
                var kept = Math.Min(taken, header.Length - headerBytes);
                bytes[..kept].CopyTo(header.AsSpan(headerBytes));
                bytes = bytes[taken..];
                (headerBytes, left) = (headerBytes + kept, left - taken);
                if (left > 0)
                    continue;
                markBytes = 0;
                if ((BinaryPrimitives.ReadUInt32BigEndian(mark) & LastFragment) == 0)
                    continue;
                headerBytes = 0;
                return true;
            }

            return false;
        }
    }
}
