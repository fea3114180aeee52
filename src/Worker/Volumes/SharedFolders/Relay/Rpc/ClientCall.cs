namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;

/// <summary>A range of bytes that an owner locks or unlocks. A <c>flock</c> is of the whole file.</summary>
/// <param name="End">The last byte.</param>
internal readonly record struct LockRequest(long Owner, int Pid, LockType Type, long Start, long End);

/// <summary>A call of the client. It keeps the values that the relay replaces in the record.</summary>
internal sealed class ClientCall
{
    private const int ProgramAt = 16, ProcedureAt = 24, CredentialAt = 32, PidAt = 36, GroupsAt = 64;

    private readonly int program, procedure;

    internal ClientCall(RpcRecord record)
    {
        (Record, Xid, program, procedure) = (record, record.Xid, record.ReadInt(ProgramAt), record.ReadInt(ProcedureAt));
        if (program != GlusterRpc.FileProgram)
            return;
        (Operation, Thread) = ((FileOperation)procedure, record.ReadInt(PidAt));
        var afterId = record.SkipOpaque(record.SkipOpaque(CredentialAt) + sizeof(int)) + GlusterRpc.IdBytes;
        Descriptors = [.. ListDescriptorPositions(afterId).Select(at => (at, record.ReadLong(at))).Where(found => found.Item2 >= 0)];
        AfterId = afterId;
        if (Operation == FileOperation.Lock)
            (Command, Lock) = ReadLock(afterId + sizeof(long));
    }

    internal RpcRecord Record { get; }

    internal int Xid { get; }

    internal FileOperation Operation { get; }

    /// <summary>The id of the thread that waits for the reply.</summary>
    internal int Thread { get; }

    /// <summary>The position after the first argument, which is the id of a file.</summary>
    internal int AfterId { get; }

    /// <summary>The open files that the call names. A negative descriptor names none.</summary>
    internal IReadOnlyList<(int At, long Value)> Descriptors { get; } = [];

    internal LockCommand? Command { get; }

    internal LockRequest Lock { get; }

    internal bool IsPing => (program, procedure) == (GlusterRpc.DumpProgram, GlusterRpc.PingProcedure);

    /// <summary>The client makes it before its first file operation.</summary>
    internal bool IsConnecting => program != GlusterRpc.FileProgram;

    internal bool IsHandshake => program == GlusterRpc.HandshakeProgram;

    /// <summary>It only gives up locks or an open file.</summary>
    internal bool Closes => Operation is FileOperation.Flush or FileOperation.Release or FileOperation.ReleaseDirectory || Unlocks;

    internal bool Unlocks => Command is LockCommand.Set or LockCommand.SetOrWait && Lock.Type == LockType.Unlock;

    internal bool AsksForLock => Command is not null && !Unlocks;

    /// <summary>Its reply can take any time.</summary>
    internal bool WaitsForLock => Command == LockCommand.SetOrWait && !Unlocks;

    /// <summary>The kernel's number for the process of an <c>fcntl</c> lock, or for the open file of a <c>flock</c>.</summary>
    internal long ReadOwner()
    {
        var at = GroupsAt + ((1 + Record.ReadInt(GroupsAt)) * sizeof(int));
        return Record.ReadInt(at) == sizeof(long) ? Record.ReadLong(at + sizeof(int)) : 0;
    }

    private int[] ListDescriptorPositions(int afterId) => Operation switch
    {
        FileOperation.CopyFileRange => [afterId + GlusterRpc.IdBytes, afterId + GlusterRpc.IdBytes + sizeof(long)],
        FileOperation.Open or FileOperation.OpenDirectory or FileOperation.Create or FileOperation.None => [],
        _ => Enum.IsDefined(Operation) ? [afterId] : [],
    };

    /// <summary>The arguments are the command, the type, and a <c>struct flock</c>.</summary>
    private (LockCommand, LockRequest) ReadLock(int at)
    {
        var (start, length) = (Record.ReadLong(at + 16), Record.ReadLong(at + 24));
        var end = length == 0 ? long.MaxValue : start + length - 1;
        return ((LockCommand)Record.ReadInt(at), new(ReadOwner(), Record.ReadInt(at + 32), (LockType)Record.ReadInt(at + 4), start, end));
    }
}
