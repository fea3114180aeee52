using System.Security.Cryptography;

namespace Orchestrator.Manager.Raft.Core;

/// <summary>
/// The part of a leader's snapshot that has arrived, in order. Another leader can continue it with its own snapshot of the same index: the
/// states are equal, and the digest proves it.
/// </summary>
internal sealed class PartialSnapshot(ulong index, ulong term, long length)
{
    private readonly IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    internal ulong Index => index;

    internal ulong Term => term;

    internal long Length => length;

    internal long Held { get; private set; }

    internal bool IsComplete => Held == length;

    /// <summary>False if this is not the next chunk.</summary>
    internal bool Take(long offset, ReadOnlySpan<byte> chunk)
    {
        if (offset != Held || chunk.Length > length - Held || (chunk.IsEmpty && !IsComplete))
            return false;
        hash.AppendData(chunk);
        Held += chunk.Length;
        return true;
    }

    internal bool HasDigest(ReadOnlySpan<byte> digest) => hash.GetHashAndReset().AsSpan().SequenceEqual(digest);
}
