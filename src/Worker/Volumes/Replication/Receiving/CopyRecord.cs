using System.Security.Cryptography;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Volumes.Replication.Format;

namespace Orchestrator.Worker.Volumes.Replication.Receiving;

/// <summary>The file that says what a received copy holds. Replacing it is the commit of an update.</summary>
/// <param name="Key">The seed of the received copy's hashes.</param>
internal sealed record CopyRecord(long Key)
{
    /// <summary>The copy that the data is, once the redo logs are applied.</summary>
    internal CopyMark? Mark { get; init; }

    /// <summary>
    /// The digest of the data's manifest. Null while the data is written in place: only reading it then gives a manifest.
    /// </summary>
    internal UInt128? Digest { get; init; }

    internal long Bytes { get; init; }

    /// <summary>The number of committed redo logs.</summary>
    internal int Logs { get; init; }

    /// <summary>The number of redo logs that are durable in the data.</summary>
    internal int AppliedLogs { get; init; }

    /// <summary>The time of the last copy before a move.</summary>
    internal DateTimeOffset LastPreCopy { get; init; }

    /// <summary>The path to which the data is being renamed, or was.</summary>
    internal string PromotedTo { get; init; } = "";

    /// <summary>The first part of the data that was found to differ from the mark's copy; empty: none. 0.11.0 does not write it.</summary>
    internal string Damage { get; init; } = "";

    internal static CopyRecord Create() => new(BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))));

    /// <summary>Null if the file does not exist.</summary>
    internal static CopyRecord? Read(string path)
    {
        if (!File.Exists(path))
            return null;
        using var file = KernelFile.Open(path, KernelFile.ReadOnly);
        var input = ChunkReader.FromFile(file, path);
        try
        {
            return new(input.ReadNumber())
            {
                Mark = input.ReadFlag() ? MarkCodec.Read(input) : null, Digest = input.ReadFlag() ? input.ReadHash() : null,
                Bytes = input.ReadNumber(), Logs = (int)input.ReadNumber(int.MaxValue), AppliedLogs = (int)input.ReadNumber(int.MaxValue),
                LastPreCopy = input.ReadTime(), PromotedTo = input.ReadText(),
                Damage = ChunkWriter.HeaderBytes + input.Position < Inodes.Status(file).Size ? input.ReadText() : "",
            };
        }
        catch (InvalidDataException e)
        {
            throw new ReplicationException(
                $"{e.Message}. If another node has the volume's data, delete this file, and the next copy repairs the data beside it", e);
        }
    }

    internal void Write(string path)
    {
        var output = new ChunkWriter((bytes, _) => AtomicFile.Replace(path, bytes.Span, AtomicFile.OwnerOnly));
        output.WriteNumber(Key);
        output.WriteFlag(Mark is not null);
        if (Mark is not null)
            MarkCodec.Write(output, Mark);
        output.WriteFlag(Digest is not null);
        if (Digest is { } digest)
            output.WriteHash(digest);
        output.WriteNumber(Bytes);
        output.WriteNumber(Logs);
        output.WriteNumber(AppliedLogs);
        output.WriteTime(LastPreCopy);
        output.WriteText(PromotedTo);
        if (Damage.Length > 0)
            output.WriteText(Damage);
        Invariant.Assert(output.WrittenBytes == 0, "a record is one chunk");
        output.Flush();
        FileOps.SyncDirectory(Path.GetDirectoryName(path)!);
    }
}
