namespace Orchestrator.Worker.Volumes.Replication.Format;

/// <summary>The encoding of a mark. It begins with the version of all formats.</summary>
internal static class MarkCodec
{
    private const int Version = 1;

    internal static CopyMark Read(ChunkReader input) => input.ReadNumber() == Version
        ? new(input.ReadText(), (ulong)input.ReadNumber(), (ulong)input.ReadNumber(), (CopyKind)input.ReadNumber((long)CopyKind.Final),
            input.ReadTime())
        : throw new ReplicationException("the copy has the format of a newer release: upgrade orch on the node that receives it");

    internal static void Write(ChunkWriter output, CopyMark mark)
    {
        output.WriteNumber(Version);
        output.WriteText(mark.VolumeId);
        output.WriteNumber((long)mark.Epoch);
        output.WriteNumber((long)mark.Sequence);
        output.WriteNumber((long)mark.Kind);
        output.WriteTime(mark.SnapshotTime);
    }
}

/// <summary>The sender's first message.</summary>
/// <param name="Mark">The mark that the sender asks for, with its present time.</param>
/// <param name="IsBeforeMove">See <see cref="CopyRequest.IsBeforeMove"/>.</param>
internal sealed record CopyProposal(CopyMark Mark, bool CanFreeze, bool IsBeforeMove)
{
    internal static CopyProposal Read(ChunkReader input) => new(MarkCodec.Read(input), input.ReadFlag(), input.ReadFlag());

    internal void Write(ChunkWriter output)
    {
        MarkCodec.Write(output, Mark);
        output.WriteFlag(CanFreeze);
        output.WriteFlag(IsBeforeMove);
    }
}

/// <summary>The receiver's first message: the tree that it has, and its free space.</summary>
/// <param name="Kind">The kind of copy that the sender must make.</param>
/// <param name="IsComplete">The received copy has a mark.</param>
internal sealed record CopyOffer(
    CopyKind Kind, long Key, UInt128 Digest, long Bytes, bool IsComplete, bool IsDamaged, long AvailableBytes, long AvailableInodes)
{
    internal static CopyOffer Read(ChunkReader input) => new(
        (CopyKind)input.ReadNumber((long)CopyKind.Final), input.ReadNumber(), input.ReadHash(), input.ReadNumber(long.MaxValue),
        input.ReadFlag(), input.ReadFlag(), input.ReadNumber(long.MaxValue), input.ReadNumber(long.MaxValue));

    internal void Write(ChunkWriter output)
    {
        output.WriteNumber((long)Kind);
        output.WriteNumber(Key);
        output.WriteHash(Digest);
        output.WriteNumber(Bytes);
        output.WriteFlag(IsComplete);
        output.WriteFlag(IsDamaged);
        output.WriteNumber(AvailableBytes);
        output.WriteNumber(AvailableInodes);
    }
}

/// <summary>Follows each pass: the digest and the size of the tree that the sender has read.</summary>
/// <param name="SnapshotTime">Set after the last pass, which the receiver is to commit.</param>
/// <param name="Now">The sender's time. A received copy has no clock.</param>
internal sealed record PassTrailer(UInt128 Digest, long Bytes, DateTimeOffset? SnapshotTime, DateTimeOffset Now)
{
    internal static PassTrailer Read(ChunkReader input) =>
        new(input.ReadHash(), input.ReadNumber(long.MaxValue), input.ReadFlag() ? input.ReadTime() : null, input.ReadTime());

    internal void Write(ChunkWriter output)
    {
        output.WriteHash(Digest);
        output.WriteNumber(Bytes);
        output.WriteFlag(SnapshotTime is not null);
        if (SnapshotTime is { } instant)
            output.WriteTime(instant);
        output.WriteTime(Now);
    }
}
